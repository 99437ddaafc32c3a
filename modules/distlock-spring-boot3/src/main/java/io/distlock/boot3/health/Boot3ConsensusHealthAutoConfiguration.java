package io.distlock.boot3.health;

import io.distlock.consensus.autoconfigure.ConsensusGroup;
import io.distlock.consensus.autoconfigure.health.ConsensusHealthChecks;
import org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.actuate.health.HealthContributor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/** Auto-configuration of the health contributor {@code consensus}, with a component for each node. */
@AutoConfiguration(afterName = "io.distlock.consensus.autoconfigure.ConsensusAutoConfiguration")
@ConditionalOnClass({ConsensusHealthChecks.class, HealthContributor.class, ConditionalOnEnabledHealthIndicator.class})
@ConditionalOnEnabledHealthIndicator("consensus")
@ConditionalOnBean(ConsensusGroup.class)
public final class Boot3ConsensusHealthAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean(name = {"consensusHealthContributor", "consensusHealthIndicator"})
    ChecksContributor consensusHealthContributor(ConsensusGroup group) {
        return new ChecksContributor(new ConsensusHealthChecks(group));
    }
}
