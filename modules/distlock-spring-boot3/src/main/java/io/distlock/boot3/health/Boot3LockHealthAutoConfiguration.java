package io.distlock.boot3.health;

import io.distlock.lock.autoconfigure.LockEngines;
import io.distlock.lock.autoconfigure.health.LockHealthChecks;
import io.distlock.lock.autoconfigure.health.RenewalLog;
import io.distlock.lock.autoconfigure.leader.LeaderElectors;
import io.distlock.lock.interceptor.DistributedLockValidator;
import java.time.Clock;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.actuate.health.HealthContributor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/**
 * Auto-configuration of the health contributor {@code distlock}, with a component for each store that annotations name or code has asked
 * for, and one for leaders.
 */
@AutoConfiguration(afterName = "io.distlock.lock.autoconfigure.DistlockAutoConfiguration")
@ConditionalOnClass({LockHealthChecks.class, HealthContributor.class, ConditionalOnEnabledHealthIndicator.class})
@ConditionalOnEnabledHealthIndicator("distlock")
@ConditionalOnBean(LockEngines.class)
public final class Boot3LockHealthAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    RenewalLog distlockRenewalLog() {
        return new RenewalLog(Clock.systemUTC());
    }

    @Bean
    @ConditionalOnMissingBean(name = {"distlockHealthContributor", "distlockHealthIndicator"})
    ChecksContributor distlockHealthContributor(
            LockEngines engines,
            RenewalLog renewals,
            ObjectProvider<LeaderElectors> electors,
            ObjectProvider<DistributedLockValidator> annotations,
            BeanFactory beans) {
        return new ChecksContributor(new LockHealthChecks(engines, renewals, electors, annotations, beans));
    }
}
