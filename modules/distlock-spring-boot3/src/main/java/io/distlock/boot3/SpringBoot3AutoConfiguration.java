package io.distlock.boot3;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.annotation.Bean;

/**
 * Orders the starters' auto-configurations after those of Spring Boot 3.5. They name only the classes of Spring Boot 4, and unknown names
 * are ignored. The starters detect the adapter by this class.
 */
@AutoConfiguration(
        afterName = {
            "org.springframework.boot.actuate.autoconfigure.metrics.MetricsAutoConfiguration",
            "org.springframework.boot.actuate.autoconfigure.metrics.CompositeMeterRegistryAutoConfiguration",
            "org.springframework.boot.actuate.autoconfigure.observation.ObservationAutoConfiguration",
            "org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration",
            "org.springframework.boot.autoconfigure.transaction.TransactionAutoConfiguration"
        },
        beforeName = {
            "io.distlock.consensus.autoconfigure.observe.ConsensusMetricsAutoConfiguration",
            "io.distlock.lock.autoconfigure.fencing.DistlockFencingAutoConfiguration",
            "io.distlock.lock.autoconfigure.observe.DistlockMetricsAutoConfiguration",
            "io.distlock.lock.autoconfigure.observe.DistlockObservationAutoConfiguration",
            "io.distlock.txn.autoconfigure.http.observe.HttpBranchMetricsAutoConfiguration",
            "io.distlock.txn.autoconfigure.http.observe.HttpBranchObservationAutoConfiguration",
            "io.distlock.txn.autoconfigure.observe.DistributedTransactionMetricsAutoConfiguration",
            "io.distlock.txn.autoconfigure.observe.DistributedTransactionObservationAutoConfiguration",
            "io.distlock.txn.test.TestTransactionsAutoConfiguration"
        })
public final class SpringBoot3AutoConfiguration {

    @Bean
    static UnsupportedFeatures distlockUnsupportedFeatures() {
        return new UnsupportedFeatures();
    }
}
