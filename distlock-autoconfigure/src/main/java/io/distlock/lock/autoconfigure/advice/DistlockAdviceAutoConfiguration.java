package io.distlock.lock.autoconfigure.advice;

import io.distlock.lock.autoconfigure.DistlockAutoConfiguration;
import io.distlock.lock.autoconfigure.DistlockProperties;
import io.distlock.lock.autoconfigure.LockEngines;
import io.distlock.lock.interceptor.DistributedLockAdvisor;
import io.distlock.lock.interceptor.DistributedLockValidator;
import io.distlock.lock.interceptor.EarlyBeanValidator;
import io.distlock.lock.interceptor.LockManagers;
import io.distlock.spring.proxy.ProxyCreatorRegistrar;
import io.distlock.spring.settings.ApplicationProblems;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportRuntimeHints;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

/** Auto-configuration of {@link io.distlock.lock.DistributedLock}. Its proxies need no AspectJ. */
@AutoConfiguration(after = DistlockAutoConfiguration.class)
@ConditionalOnBean({LockEngines.class, LockManagers.class})
@Import(ProxyCreatorRegistrar.class)
@ImportRuntimeHints(LockAnnotationRuntimeHints.class)
@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
public final class DistlockAdviceAutoConfiguration {

    /** Exists before most other beans, so it takes nothing but the environment, and looks up the rest when it is needed. */
    @Bean
    @ConditionalOnMissingBean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static DistributedLockAdvisor distributedLockAdvisor(BeanFactory beans, Environment environment) {
        return new DistributedLockAdvisor(
                environment.getProperty(
                        "distlock.advisor-order", Integer.class, DistlockProperties.DEFAULT_ADVISOR_ORDER),
                () -> AdviceAssembly.of(beans, environment));
    }

    @Bean
    @ConditionalOnMissingBean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static DistributedLockValidator distributedLockValidator(
            ObjectProvider<DistributedLockAdvisor> advisor, BeanFactory beans) {
        return new DistributedLockValidator(
                advisor::getObject,
                () -> beans.getBean(DistlockProperties.class).waitTime(),
                ApplicationProblems.of(beans));
    }

    @Bean
    static LockSectionCheck lockSectionCheck(
            ConfigurableEnvironment environment, DistributedLockValidator validator, BeanFactory beans) {
        return new LockSectionCheck(environment, validator::lockNames, ApplicationProblems.of(beans));
    }

    @Bean
    @ConditionalOnMissingBean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static EarlyBeanValidator earlyLockedBeanValidator() {
        return new EarlyBeanValidator();
    }
}
