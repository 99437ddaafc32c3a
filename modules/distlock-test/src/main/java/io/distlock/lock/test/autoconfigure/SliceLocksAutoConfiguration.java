package io.distlock.lock.test.autoconfigure;

import io.distlock.lock.LockManager;
import io.distlock.lock.autoconfigure.DistlockAutoConfiguration;
import io.distlock.lock.autoconfigure.advice.DistlockAdviceAutoConfiguration;
import io.distlock.lock.autoconfigure.advice.DistlockTransactionAutoConfiguration;
import io.distlock.lock.autoconfigure.handle.DistlockHandleAutoConfiguration;
import io.distlock.lock.interceptor.LockManagers;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;

/** Adds locks to a test slice that needs a lock manager, and has none of its own. It is last, because any auto-configuration can define one. */
@AutoConfiguration(after = {TestLocksAutoConfiguration.class, DistlockHandleAutoConfiguration.class})
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnClass(DistlockAutoConfiguration.class)
@ConditionalOnProperty(name = EnableAutoConfiguration.ENABLED_OVERRIDE_PROPERTY, havingValue = "false")
@ConditionalOnMissingBean({LockManager.class, LockManagers.class})
@Conditional(OnInjectedLocksCondition.class)
@ImportAutoConfiguration({
    DistlockAutoConfiguration.class,
    DistlockAdviceAutoConfiguration.class,
    DistlockTransactionAutoConfiguration.class,
    DistlockHandleAutoConfiguration.class
})
final class SliceLocksAutoConfiguration {

    @Bean
    static SliceLocksPostProcessor sliceLocksPostProcessor(Environment environment) {
        return new SliceLocksPostProcessor(environment);
    }
}
