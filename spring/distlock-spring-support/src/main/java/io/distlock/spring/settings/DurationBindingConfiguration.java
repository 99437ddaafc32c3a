package io.distlock.spring.settings;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.ConfigurableEnvironment;

/** Imported by each starter; an application with several has it once. */
@Configuration(proxyBeanMethods = false)
public class DurationBindingConfiguration {

    /** Depends on no bean, because it is created before the first properties are bound, possibly for a {@code BeanPostProcessor}. */
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static ConfigurationPropertiesBindHandlerAdvisor distlockDurationBinding(BeanFactory beans) {
        return parent -> new ValueBindHandler(
                new DurationBindHandler(new SectionBindHandler(parent), ApplicationProblems.of(beans)));
    }

    @Bean
    static UnknownPropertyCheck distlockUnknownPropertyCheck(ConfigurableEnvironment environment) {
        return new UnknownPropertyCheck(environment);
    }
}
