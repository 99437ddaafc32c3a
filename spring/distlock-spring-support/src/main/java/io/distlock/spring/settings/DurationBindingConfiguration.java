package io.distlock.spring.settings;

import io.distlock.diagnostics.Problems;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.handler.IgnoreErrorsBindHandler;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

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

    /** A startup that fails early has not bound all properties yet. */
    @Bean
    static BeanFactoryPostProcessor distlockUnboundDurationsCheck(Environment environment) {
        return beans -> {
            Problems problems = ApplicationProblems.of(beans);
            BindHandler handler = new IgnoreErrorsBindHandler(new DurationBindHandler(BindHandler.DEFAULT, problems));
            problems.startup().beforeFailure(() -> {
                for (String bean : beans.getBeanDefinitionNames()) {
                    Class<?> type = beans.getType(bean, false);
                    ConfigurationProperties bound =
                            beans.findAnnotationOnBean(bean, ConfigurationProperties.class, false);
                    if (type != null && bound != null && type.getName().startsWith("io.distlock.")) {
                        Binder.get(environment).bind(bound.prefix(), Bindable.of(type), handler);
                    }
                }
            });
        };
    }

    @Bean
    static UnknownPropertyCheck distlockUnknownPropertyCheck(ConfigurableEnvironment environment) {
        return new UnknownPropertyCheck(environment);
    }
}
