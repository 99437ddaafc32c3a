package io.distlock.txn.autoconfigure.idempotency;

import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.spring.settings.ConditionalOnSwitch;
import io.distlock.spring.settings.ValueBindHandler;
import io.distlock.txn.autoconfigure.tcc.TccProperties;
import io.micrometer.core.instrument.MeterRegistry;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.ControllerAdvice;

/**
 * Auto-configuration of {@link io.distlock.txn.Idempotent}. It follows Spring Boot's transaction advice, so that its own runs inside. Its web
 * filter can change threads, so it precedes the one that returns an incoming call to the thread of its transaction.
 */
@AutoConfiguration(
        beforeName = "io.distlock.txn.autoconfigure.http.reactive.HttpBranchWebFluxAutoConfiguration",
        afterName = {
            "org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration",
            "org.springframework.boot.autoconfigure.transaction.TransactionAutoConfiguration"
        })
@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
public final class IdempotencyAutoConfiguration {

    /** Also exists without the property, so that an annotation is never ignored silently. */
    @Bean
    @ConditionalOnMissingBean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static IdempotentValidator idempotentValidator(ConfigurableListableBeanFactory beans, Environment environment) {
        return new IdempotentValidator(
                beans,
                ValueBindHandler.booleanOf(environment, IdempotencyProperties.ENABLED)
                        .orElse(false),
                ApplicationProblems.of(beans));
    }

    @Bean
    @ConditionalOnMissingBean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static EarlyIdempotentBeanCheck earlyIdempotentBeanCheck() {
        return new EarlyIdempotentBeanCheck();
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnSwitch(IdempotencyProperties.ENABLED)
    @EnableConfigurationProperties({IdempotencyProperties.class, TccProperties.class})
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static class EnabledConfiguration {

        @Bean
        @ConditionalOnMissingBean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static IdempotentAdvisor idempotentAdvisor(BeanFactory beans) {
            return new IdempotentAdvisor(beans);
        }

        @Bean
        @ConditionalOnMissingBean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static RepeatQueueAdvisor idempotentRepeatQueueAdvisor(BeanFactory beans) {
            return new RepeatQueueAdvisor(beans);
        }

        @Bean
        @ConditionalOnMissingBean
        RequestStores idempotentRequestStores(
                IdempotencyProperties properties, ConfigurableListableBeanFactory beans, Environment environment) {
            return new RequestStores(properties, beans, environment);
        }

        @Bean
        @ConditionalOnMissingBean
        ReactiveUsers idempotentReactiveUsers(ConfigurableListableBeanFactory beans) {
            return new ReactiveUsers(ApplicationProblems.of(beans));
        }

        @Bean
        @ConditionalOnMissingBean
        IdempotentMethods idempotentMethods(
                RequestStores stores,
                TccProperties tcc,
                ConfigurableListableBeanFactory beans,
                Environment environment) {
            return new IdempotentMethods(stores, tcc.argumentsLengthMax(), beans, environment);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnSwitch(IdempotencyProperties.ENABLED)
    @ConditionalOnClass(MeterRegistry.class)
    static class MetricsConfiguration {

        @Bean
        @ConditionalOnMissingBean
        CallCounter idempotentCallCounter(ObjectProvider<MeterRegistry> registry) {
            return new MicrometerCallCounter(registry);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnSwitch(IdempotencyProperties.ENABLED)
    @ConditionalOnWebApplication
    @ConditionalOnClass(ControllerAdvice.class)
    static class WebConfiguration {

        @Bean
        @ConditionalOnMissingBean
        IdempotencyExceptionHandler idempotencyExceptionHandler() {
            return new IdempotencyExceptionHandler();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnSwitch(IdempotencyProperties.ENABLED)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
    static class WebFluxConfiguration {

        @Bean
        @ConditionalOnMissingBean
        ReactiveUserFilter idempotentReactiveUserFilter(ReactiveUsers users) {
            return new ReactiveUserFilter(users);
        }
    }
}
