package io.distlock.console;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.endpoint.web.WebEndpointsSupplier;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ImportRuntimeHints;
import org.springframework.core.env.Environment;

/** Auto-configuration of the endpoint {@code distlock}. */
@AutoConfiguration
@ConditionalOnWebApplication
@ConditionalOnClass(ConditionalOnAvailableEndpoint.class)
@ConditionalOnAvailableEndpoint(ConsoleEndpoint.class)
@ImportRuntimeHints(ConsoleRuntimeHints.class)
public final class ConsoleAutoConfiguration {

    /** Looks up the endpoints on request, because this bean is one of them. */
    @Bean
    @ConditionalOnMissingBean
    ConsoleEndpoint consoleEndpoint(
            ObjectProvider<WebEndpointsSupplier> endpoints, Environment environment, BeanFactory beans) {
        return new ConsoleEndpoint(
                new ConsoleAddresses(endpoints::getObject),
                environment.getProperty("spring.application.name", ""),
                new FileResponses(beans));
    }
}
