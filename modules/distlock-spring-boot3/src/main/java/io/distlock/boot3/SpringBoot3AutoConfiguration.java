package io.distlock.boot3;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.annotation.Bean;

/**
 * Orders the starters' meters and observations after those of Spring Boot 3.5, whose class names differ from Spring Boot 4. Data access
 * must not be named here: it would move ahead of other auto-configurations, and could change which transaction manager an application gets.
 * The starters detect the adapter by this class.
 */
@AutoConfiguration(
        afterName = {
            "org.springframework.boot.actuate.autoconfigure.metrics.MetricsAutoConfiguration",
            "org.springframework.boot.actuate.autoconfigure.metrics.CompositeMeterRegistryAutoConfiguration",
            "org.springframework.boot.actuate.autoconfigure.observation.ObservationAutoConfiguration"
        },
        beforeName = {
            "io.distlock.consensus.autoconfigure.observe.ConsensusMetricsAutoConfiguration",
            "io.distlock.lock.autoconfigure.observe.DistlockMetricsAutoConfiguration",
            "io.distlock.lock.autoconfigure.observe.DistlockObservationAutoConfiguration",
            "io.distlock.txn.autoconfigure.http.observe.HttpBranchMetricsAutoConfiguration",
            "io.distlock.txn.autoconfigure.http.observe.HttpBranchObservationAutoConfiguration",
            "io.distlock.txn.autoconfigure.observe.DistributedTransactionMetricsAutoConfiguration",
            "io.distlock.txn.autoconfigure.observe.DistributedTransactionObservationAutoConfiguration"
        })
public final class SpringBoot3AutoConfiguration {

    @Bean
    static UnsupportedFeatures distlockUnsupportedFeatures() {
        return new UnsupportedFeatures();
    }
}
