package io.distlock.spring.settings;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.ConfigurableEnvironment;

/** Imported by each starter; an application with several has it once. */
@Configuration(proxyBeanMethods = false)
public class DurationBindingConfiguration {

    /** Takes no bean, as it exists before the first properties are bound. */
    @Bean
    static ConfigurationPropertiesBindHandlerAdvisor distlockDurationBinding(BeanFactory beans) {
        return parent -> new YamlValueBindHandler(
                new DurationBindHandler(new SectionBindHandler(parent), ApplicationProblems.of(beans)));
    }

    @Bean
    static UnknownPropertyCheck distlockUnknownPropertyCheck(ConfigurableEnvironment environment) {
        return new UnknownPropertyCheck(environment);
    }
}
