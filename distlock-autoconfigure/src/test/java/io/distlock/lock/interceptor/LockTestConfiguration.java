package io.distlock.lock.interceptor;

import io.distlock.lock.LockRequest;
import io.distlock.lock.VersionManager;
import io.distlock.lock.engine.VersionEngine;
import io.distlock.lock.interceptor.call.WorkObserver;
import io.distlock.lock.interceptor.call.WorkThreads;
import io.distlock.lock.interceptor.operation.LockOperationSource;
import io.distlock.lock.interceptor.operation.LockSettings;
import io.distlock.lock.interceptor.optimistic.OptimisticSupport;
import io.distlock.lock.interceptor.optimistic.SpringTransactions;
import io.distlock.lock.interceptor.session.SessionCaches;
import io.distlock.lock.memory.MemoryLockStore;
import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.spring.spel.ExpressionVariables;
import java.util.HashMap;
import java.util.Map;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;

/** The advice over a fake manager, with settings that a test puts into a map. */
@Configuration(proxyBeanMethods = false)
class LockTestConfiguration {

    @Bean
    static DistributedLockValidator validator(ObjectProvider<DistributedLockAdvisor> advisor, BeanFactory beans) {
        return new DistributedLockValidator(
                advisor::getObject, () -> LockRequest.DEFAULT_WAIT_TIME, ApplicationProblems.of(beans));
    }

    @Bean
    static EarlyBeanValidator earlyBeanValidator() {
        return new EarlyBeanValidator();
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static DistributedLockAdvisor advisor(
            FakeLockManager manager,
            VersionManager versions,
            Stores stores,
            Settings settings,
            Environment environment,
            BeanFactory beans) {
        return new DistributedLockAdvisor(
                0,
                () -> new LockAdviceParts(
                        () -> store -> {
                            stores.asked = store;
                            return manager;
                        },
                        OptimisticSupport.of(store -> versions, new SessionCaches(beans)),
                        new LockOperationSource(
                                name -> settings.byName.getOrDefault(name, LockSettings.NONE),
                                environment::resolveRequiredPlaceholders,
                                SpringTransactions.optimistic()::begins,
                                ExpressionVariables.NONE,
                                ApplicationProblems.of(beans)),
                        new WorkThreads(
                                Runnable::run, work -> work), // a test that brings a lock sees at once what follows
                        () -> WorkObserver.NONE,
                        new SessionCaches(beans),
                        ApplicationProblems.of(beans)));
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static FakeLockManager manager() {
        return new FakeLockManager();
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static VersionManager versions() {
        return VersionEngine.create(MemoryLockStore.create().versions().orElseThrow());
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Stores stores() {
        return new Stores();
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Settings settings() {
        return new Settings();
    }

    static final class Stores {
        volatile String asked;
    }

    static final class Settings {
        final Map<String, LockSettings> byName = new HashMap<>();
    }
}
