package io.distlock.lock.autoconfigure.advice;

import io.distlock.lock.OnLost;
import io.distlock.lock.autoconfigure.DistlockProperties;
import io.distlock.lock.interceptor.DistributedLockAdvisor;
import io.distlock.lock.interceptor.LockBeginTransactionListener;
import io.distlock.lock.interceptor.LockKeepingTransactionListener;
import io.distlock.lock.interceptor.LockLostListenerRegistrar;
import io.distlock.lock.interceptor.LockLostTransactionListener;
import io.distlock.lock.interceptor.OptimisticTransactionListener;
import io.distlock.lock.interceptor.call.LockedData;
import io.distlock.lock.interceptor.database.AdvisoryLocks;
import io.distlock.spring.settings.ApplicationProblems;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Role;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecutionListener;

/**
 * Auto-configuration of what refuses to commit under a lost lock, or after an optimistic conflict, and keeps locks until transactions
 * have completed.
 */
@AutoConfiguration(after = DistlockAdviceAutoConfiguration.class)
@ConditionalOnClass(TransactionExecutionListener.class)
@ConditionalOnBean(DistributedLockAdvisor.class)
@EnableConfigurationProperties(AdvisoryLockProperties.class)
public final class DistlockTransactionAutoConfiguration {

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static TransactionManagerBeans lockTransactionManagerBeans(ListableBeanFactory beans) {
        return new TransactionManagerBeans(beans);
    }

    /** First, so that it also knows of a commit that another one refuses. */
    @Bean
    @Order(Ordered.HIGHEST_PRECEDENCE)
    @ConditionalOnMissingBean
    LockKeepingTransactionListener lockKeepingTransactionListener(DistributedLockAdvisor advisor) {
        return new LockKeepingTransactionListener(advisor);
    }

    @Bean
    @ConditionalOnMissingBean
    LockLostTransactionListener lockLostTransactionListener(DistributedLockAdvisor advisor) {
        return new LockLostTransactionListener(advisor);
    }

    @Bean
    @ConditionalOnMissingBean
    OptimisticTransactionListener optimisticTransactionListener(DistributedLockAdvisor advisor) {
        return new OptimisticTransactionListener(advisor);
    }

    @Bean
    @ConditionalOnMissingBean
    LockLostListenerRegistrar lockLostListenerRegistrar(
            TransactionManagerBeans managers,
            LockKeepingTransactionListener lockKeeping,
            LockLostTransactionListener lockLost,
            OptimisticTransactionListener optimistic) {
        return new LockLostListenerRegistrar(
                action -> managers.forEach((name, manager) -> action.accept(manager)),
                lockKeeping,
                lockLost,
                optimistic);
    }

    /** Follows the registrar above, so that its listeners come last. */
    @Bean
    SmartInitializingSingleton lockBeginListenerRegistrar(
            TransactionManagerBeans managers,
            DistributedLockAdvisor advisor,
            DistlockProperties properties,
            AdvisoryLockProperties fencing,
            BeanFactory beans) {
        return () -> {
            if (LockedData.HAS_JDBC && fencing.advisoryLocks()) {
                advisor.data()
                        .use(new AdvisoryLocks(
                                properties.keyPrefix(),
                                properties.waitTime(),
                                ApplicationProblems.of(beans),
                                System::nanoTime));
            }
            managers.forEach((bean, manager) -> {
                if (manager instanceof PlatformTransactionManager blocking) {
                    manager.addListener(new LockBeginTransactionListener(
                            blocking,
                            advisor.data(),
                            name -> properties.settings(name).onLost().orElse(OnLost.FAIL)));
                }
            });
        };
    }
}
