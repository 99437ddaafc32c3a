package io.distlock.lock.autoconfigure.handle;

import io.distlock.lock.OnLost;
import io.distlock.lock.autoconfigure.DistlockProperties;
import io.distlock.lock.autoconfigure.advice.DistlockTransactionAutoConfiguration;
import io.distlock.lock.interceptor.DistributedLockAdvisor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.transaction.TransactionExecutionListener;

/**
 * Auto-configuration that lets handles cover distributed transactions, and ends their cover with the request or scheduled run that leaves
 * them open. It follows Spring Boot's observation of scheduled tasks, whose registry it extends.
 */
@AutoConfiguration(
        after = DistlockTransactionAutoConfiguration.class,
        afterName = {
            "org.springframework.boot.micrometer.observation.autoconfigure.ScheduledTasksObservationAutoConfiguration",
            "org.springframework.boot.actuate.autoconfigure.scheduling.ScheduledTasksObservabilityAutoConfiguration"
        })
@ConditionalOnClass(TransactionExecutionListener.class)
@ConditionalOnBean(DistributedLockAdvisor.class)
public final class DistlockHandleAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    HandleTransactionListener distlockHandleTransactionListener(
            DistributedLockAdvisor advisor, DistlockProperties properties) {
        return new HandleTransactionListener(
                advisor, name -> properties.settings(name).onLost().orElse(OnLost.FAIL));
    }

    @Bean
    @ConditionalOnMissingBean
    ScheduledRuns distlockScheduledRuns(DistributedLockAdvisor advisor) {
        return new ScheduledRuns(advisor.annotatedLocks().open());
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    static class Requests {

        @Bean
        @ConditionalOnMissingBean
        OpenHandlesFilter distlockOpenHandlesFilter(DistributedLockAdvisor advisor) {
            return new OpenHandlesFilter(advisor.annotatedLocks().open());
        }
    }
}
