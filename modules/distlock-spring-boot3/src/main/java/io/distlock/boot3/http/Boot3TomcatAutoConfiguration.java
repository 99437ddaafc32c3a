package io.distlock.boot3.http;

import io.distlock.txn.autoconfigure.http.tomcat.CommandProtocol;
import io.distlock.txn.autoconfigure.http.tomcat.OnCommandEndpointCondition;
import io.distlock.txn.autoconfigure.incoming.IncomingBranches;
import org.apache.coyote.http11.Http11NioProtocol;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.web.embedded.tomcat.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.web.util.UriUtils;

/** Auto-configuration that lets phase-two commands, log queries and later calls bypass the request queue of an embedded Tomcat. */
@AutoConfiguration(afterName = "io.distlock.txn.autoconfigure.http.HttpBranchAutoConfiguration")
@ConditionalOnClass({
    IncomingBranches.class,
    Http11NioProtocol.class,
    TomcatServletWebServerFactory.class,
    UriUtils.class
})
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
@ConditionalOnBean(IncomingBranches.class)
@Conditional(OnCommandEndpointCondition.class)
public final class Boot3TomcatAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean(name = "httpBranchTomcatCustomizer")
    WebServerFactoryCustomizer<TomcatServletWebServerFactory> httpBranchTomcatCustomizer(
            ObjectProvider<IncomingBranches> branches) {
        return factory -> {
            // Spring Boot 3.5 has no getter.
            String configured = String.valueOf(new DirectFieldAccessor(factory).getPropertyValue("protocol"));
            factory.setProtocol(CommandProtocol.replacing(configured));
            factory.addConnectorCustomizers(connector ->
                    CommandProtocol.reserveThreads(connector, factory.getContextPath(), branches::getObject));
        };
    }
}
