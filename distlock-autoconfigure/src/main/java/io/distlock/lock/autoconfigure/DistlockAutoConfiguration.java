package io.distlock.lock.autoconfigure;

import io.distlock.lock.LockListener;
import io.distlock.lock.LockManager;
import io.distlock.lock.VersionManager;
import io.distlock.lock.concurrent.ThreadLocks;
import io.distlock.lock.interceptor.DistributedLockAdvisor;
import io.distlock.lock.interceptor.LockManagers;
import io.distlock.lock.interceptor.operation.LockSettings;
import io.distlock.lock.interceptor.optimistic.VersionManagers;
import io.distlock.spring.ProcessName;
import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.spring.settings.ConditionalOnSwitch;
import io.distlock.spring.settings.DiagnosticsConfiguration;
import io.distlock.spring.settings.DurationBindingConfiguration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.LazyInitializationExcludeFilter;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Fallback;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Primary;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;

/**
 * Auto-configuration of locks: a {@link LockManager} for the default store, {@link LockManagers} for all stores, and the
 * engines behind them. A manager that the application defines wins.
 */
@AutoConfiguration
@ConditionalOnSwitch(value = "distlock.enabled", matchIfMissing = true)
@EnableConfigurationProperties(DistlockProperties.class)
@Import({DurationBindingConfiguration.class, DiagnosticsConfiguration.class})
public final class DistlockAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    LockEngines lockEngines(
            DistlockProperties properties,
            Environment environment,
            ListableBeanFactory beans,
            ObjectProvider<LockStoreFactory> factories,
            ObjectProvider<LockEngineCustomizer> customizers,
            ObjectProvider<LockListener> listeners) {
        LockStores stores = new LockStores(properties.store(), environment, beans, factories);
        return new LockEngines(
                new LockEngineAssembly(
                        stores,
                        ProcessName.of(environment),
                        properties,
                        customizers,
                        listeners,
                        ApplicationProblems.of(beans)),
                properties.failFast() ? usedStores(properties) : Set.of());
    }

    @Bean
    @Primary
    @ConditionalOnMissingBean(
            value = {LockManager.class, LockManagers.class},
            name = "lockManager")
    LockManager lockManager(
            LockEngines engines, DistlockProperties properties, Optional<DistributedLockAdvisor> advisor) {
        return configuredManager(engines, properties, advisor);
    }

    /** Where a bean of the application, of whatever type, has the usual name. */
    @Bean
    @Primary
    @ConditionalOnMissingBean({LockManager.class, LockManagers.class})
    LockManager distlockLockManager(
            LockEngines engines, DistlockProperties properties, Optional<DistributedLockAdvisor> advisor) {
        return configuredManager(engines, properties, advisor);
    }

    private static LockManager configuredManager(
            LockEngines engines, DistlockProperties properties, Optional<DistributedLockAdvisor> advisor) {
        for (String store : usedStores(properties)) {
            engines.announce(store);
        }
        for (DistlockProperties.Lock lock : properties.locks().values()) {
            LockSettings settings = lock.settings();
            settings.mode()
                    .ifPresent(mode -> engines.requireMode(settings.store().orElse(""), mode));
        }
        return ConfiguredLockManager.create(engines, properties, advisor);
    }

    @Bean
    @Lazy
    @ConditionalOnMissingBean
    LockManagers lockManagers(
            LockEngines engines,
            DistlockProperties properties,
            Optional<DistributedLockAdvisor> advisor,
            LockManager defaultManager) {
        return new ConfiguredLockManager.OfStores(engines, properties, advisor, defaultManager);
    }

    /** Stands beside {@link LockManagers} of the application. */
    @Bean
    @ConditionalOnMissingBean(LockManager.class)
    LockManager lockManagerOfDefaultStore(LockManagers managers) {
        return managers.get("");
    }

    @Bean
    @Lazy
    @ConditionalOnMissingBean
    @ConditionalOnSingleCandidate(LockManager.class)
    @Fallback
    ThreadLocks distlockThreadLocks(LockManager locks, ListableBeanFactory beans) {
        ThreadLocks threadLocks = ThreadLocks.of(locks);
        threadLocks.reportTo(ApplicationProblems.of(beans));
        return threadLocks;
    }

    @Bean
    @Lazy
    @ConditionalOnMissingBean
    VersionManagers versionManagers(LockEngines engines) {
        return engines::versions;
    }

    @Bean
    @Lazy
    @ConditionalOnMissingBean(value = VersionManager.class, name = "versionManager")
    VersionManager versionManager(
            VersionManagers managers,
            DistlockProperties properties,
            Optional<DistributedLockAdvisor> advisor,
            LockEngines engines) {
        return new ConfiguredVersionManager(properties, managers, advisor, engines);
    }

    /** Where a bean of the application, of whatever type, has the usual name. */
    @Bean
    @Lazy
    @ConditionalOnMissingBean
    VersionManager distlockVersionManager(
            VersionManagers managers,
            DistlockProperties properties,
            Optional<DistributedLockAdvisor> advisor,
            LockEngines engines) {
        return new ConfiguredVersionManager(properties, managers, advisor, engines);
    }

    /** So that a set-up that cannot work ends the start also with lazy initialization. Clients still connect on first use. */
    @Bean
    static LazyInitializationExcludeFilter lockManagerIsNotLazy() {
        return LazyInitializationExcludeFilter.forBeanTypes(LockManager.class);
    }

    @Bean
    @ConditionalOnMissingBean
    MemoryLockStoreFactory memoryLockStoreFactory() {
        return new MemoryLockStoreFactory();
    }

    @Bean
    @Lazy
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    @ConditionalOnMissingBean
    LockLostEventPublisher lockLostEventPublisher(ApplicationEventPublisher publisher) {
        return new LockLostEventPublisher(publisher);
    }

    /** An empty name for the default store, which any lock may use. */
    private static Set<String> usedStores(DistlockProperties properties) {
        Set<String> stores = new LinkedHashSet<>(Set.of(""));
        for (DistlockProperties.Lock lock : properties.locks().values()) {
            stores.add(lock.settings().store().orElse(""));
        }
        return stores;
    }
}
