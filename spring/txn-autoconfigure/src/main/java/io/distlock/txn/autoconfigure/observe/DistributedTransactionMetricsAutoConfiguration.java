package io.distlock.txn.autoconfigure.observe;

import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.ServiceReachability;
import io.distlock.txn.autoconfigure.TransactionEngines;
import io.micrometer.core.instrument.MeterRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/** Auto-configuration of the meters of transactions. */
@AutoConfiguration(
        after = DistributedTransactionAutoConfiguration.class,
        afterName = {
            "org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration",
            "org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration"
        })
@ConditionalOnClass(MeterRegistry.class)
@ConditionalOnBean({TransactionEngines.class, MeterRegistry.class})
public final class DistributedTransactionMetricsAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    TransactionMetrics transactionMetrics(MeterRegistry registry) {
        return new TransactionMetrics(registry, System::nanoTime);
    }

    @Bean
    SmartInitializingSingleton transactionServiceMetrics(
            TransactionMetrics metrics, ObjectProvider<ServiceReachability> probes) {
        return () -> probes.forEach(metrics::register);
    }
}
