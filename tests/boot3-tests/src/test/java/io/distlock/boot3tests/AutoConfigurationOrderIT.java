package io.distlock.boot3tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.boot3.SpringBoot3AutoConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration;
import org.springframework.boot.autoconfigure.transaction.TransactionAutoConfiguration;
import org.springframework.boot.context.annotation.Configurations;

class AutoConfigurationOrderIT {

    @Test
    void adapterDoesNotMoveDataAccessAheadOfOtherLibraries() {
        Class<?>[] order = Configurations.getClasses(AutoConfigurations.of(
                SpringBoot3AutoConfiguration.class,
                TransactionAutoConfiguration.class,
                DataSourceAutoConfiguration.class,
                CompanyAutoConfiguration.class));

        assertThat(order).startsWith(SpringBoot3AutoConfiguration.class, CompanyAutoConfiguration.class);
    }

    @ParameterizedTest
    @CsvSource({
        "lock.autoconfigure.resilience.DistlockCircuitBreaker, circuitbreaker.autoconfigure.CircuitBreaker",
        "lock.autoconfigure.resilience.DistlockRetry, retry.autoconfigure.Retry",
        "txn.autoconfigure.resilience.DistributedTransactionCircuitBreaker, circuitbreaker.autoconfigure.CircuitBreaker",
        "txn.autoconfigure.http.resilience.HttpBranchCircuitBreaker, circuitbreaker.autoconfigure.CircuitBreaker",
        "txn.autoconfigure.http.resilience.HttpBranchBulkhead, bulkhead.autoconfigure.Bulkhead"
    })
    void registryOfResilience4jPrecedesItsUse(String ours, String theirs) throws ClassNotFoundException {
        Class<?> user = Class.forName("io.distlock." + ours + "AutoConfiguration");
        Class<?> registry = Class.forName("io.github.resilience4j.springboot3." + theirs + "AutoConfiguration");

        assertThat(Configurations.getClasses(AutoConfigurations.of(user, registry)))
                .containsExactly(registry, user);
    }

    /** It precedes Spring Boot's only because of its name. */
    @AutoConfiguration
    static class CompanyAutoConfiguration {}
}
