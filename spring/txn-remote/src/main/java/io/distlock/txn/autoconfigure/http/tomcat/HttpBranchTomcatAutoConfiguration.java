package io.distlock.txn.autoconfigure.http.tomcat;

import io.distlock.txn.autoconfigure.http.HttpBranchAutoConfiguration;
import io.distlock.txn.autoconfigure.incoming.IncomingBranches;
import org.apache.coyote.http11.Http11NioProtocol;
import org.apache.tomcat.util.net.SocketWrapperBase;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.annotation.RegisterReflection;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.web.util.UriUtils;

/** Auto-configuration that lets phase-two commands, log queries and later calls bypass the request queue of an embedded Tomcat. */
@AutoConfiguration(after = HttpBranchAutoConfiguration.class)
@ConditionalOnClass({Http11NioProtocol.class, TomcatServletWebServerFactory.class, UriUtils.class})
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
@ConditionalOnBean(IncomingBranches.class)
@Conditional(OnCommandEndpointCondition.class)
public final class HttpBranchTomcatAutoConfiguration {

    /** Tomcat creates the protocol, and sets the properties of both classes, by reflection. */
    @Bean
    @ConditionalOnMissingBean(name = "httpBranchTomcatCustomizer")
    @RegisterReflection(
            classes = {CommandProtocol.class, CommandEndpoint.class, SocketWrapperBase.class},
            memberCategories = {MemberCategory.INVOKE_PUBLIC_CONSTRUCTORS, MemberCategory.INVOKE_PUBLIC_METHODS})
    WebServerFactoryCustomizer<TomcatServletWebServerFactory> httpBranchTomcatCustomizer(
            ObjectProvider<IncomingBranches> branches) {
        return factory -> {
            factory.setProtocol(CommandProtocol.replacing(factory.getProtocol()));
            factory.addConnectorCustomizers(connector ->
                    CommandProtocol.reserveThreads(connector, factory.getContextPath(), branches::getObject));
        };
    }
}
