package io.distlock.boot3.health;

import io.distlock.txn.autoconfigure.HealthDetails;
import io.distlock.txn.autoconfigure.TransactionEngines;
import io.distlock.txn.autoconfigure.health.TransactionsHealthCheck;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.actuate.health.HealthContributor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/** Auto-configuration of the health contributor {@code transactions}. */
@AutoConfiguration(afterName = "io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration")
@ConditionalOnClass({TransactionsHealthCheck.class, HealthContributor.class, ConditionalOnEnabledHealthIndicator.class})
@ConditionalOnEnabledHealthIndicator("transactions")
@ConditionalOnBean(TransactionEngines.class)
public final class Boot3TransactionHealthAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean(name = {"transactionsHealthContributor", "transactionsHealthIndicator"})
    CheckIndicator transactionsHealthIndicator(TransactionEngines engines, ObjectProvider<HealthDetails> more) {
        return new CheckIndicator(
                new TransactionsHealthCheck(engines, () -> more.orderedStream().toList()));
    }
}
