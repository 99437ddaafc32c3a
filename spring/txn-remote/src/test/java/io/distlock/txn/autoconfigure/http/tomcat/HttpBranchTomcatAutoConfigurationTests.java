package io.distlock.txn.autoconfigure.http.tomcat;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.ChangedLibrary;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.advice.DistributedTransactionAdviceAutoConfiguration;
import io.distlock.txn.autoconfigure.http.HttpBranchAutoConfiguration;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.coyote.http11.Http11NioProtocol;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizerBeanPostProcessor;

@Tag("slow")
class HttpBranchTomcatAutoConfigurationTests {

    @Test
    void commandEndpointIsTheDefault() {
        assertThat(protocolWith()).isEqualTo(CommandProtocol.class.getName());
    }

    @Test
    void propertyKeepsTheEndpointOfTomcat() {
        assertThat(protocolWith("distlock.txn.http.server.tomcat-command-threads=false"))
                .isEqualTo(Http11NioProtocol.class.getName());
    }

    @Test
    void tomcatWithoutAnInheritedMethodKeepsItsEndpoint() throws Exception {
        ChangedLibrary tomcat =
                ChangedLibrary.without("org.apache.tomcat.util.net.AbstractEndpoint", "getMaxKeepAliveRequests");

        assertThat(tomcat.run(Startup.class)).isEqualTo(Http11NioProtocol.class.getName());
    }

    private static String protocolWith(String... properties) {
        AtomicReference<String> protocol = new AtomicReference<>();
        new WebApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        DistributedTransactionAutoConfiguration.class,
                        DistributedTransactionAdviceAutoConfiguration.class,
                        HttpBranchAutoConfiguration.class,
                        HttpBranchTomcatAutoConfiguration.class))
                .withBean(WebServerFactoryCustomizerBeanPostProcessor.class)
                .withBean(TomcatServletWebServerFactory.class, TomcatServletWebServerFactory::new)
                .withPropertyValues(
                        "spring.application.name=order",
                        "distlock.txn.http.enabled=true",
                        "distlock.txn.http.secret=0123456789abcdefghijklmnopqrstuvwxyz",
                        "distlock.txn.log.type=memory",
                        "distlock.txn.log.memory.allowed=true")
                .withPropertyValues(properties)
                .run(context -> protocol.set(
                        context.getBean(TomcatServletWebServerFactory.class).getProtocol()));
        return protocol.get();
    }

    static final class Startup implements Callable<String> {

        @Override
        public String call() {
            return protocolWith();
        }
    }
}
