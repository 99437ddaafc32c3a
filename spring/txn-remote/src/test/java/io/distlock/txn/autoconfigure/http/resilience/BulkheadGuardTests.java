package io.distlock.txn.autoconfigure.http.resilience;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.remote.RemoteCallException;
import io.github.resilience4j.bulkhead.BulkheadConfig;
import io.github.resilience4j.bulkhead.BulkheadRegistry;
import org.junit.jupiter.api.Test;

class BulkheadGuardTests {

    private static final int ATTEMPTS = 100;

    @Test
    void unconfiguredRegistryLimitsNoCalls() {
        assertThat(admittedCalls(BulkheadRegistry.ofDefaults())).isEqualTo(ATTEMPTS);
    }

    @Test
    void configuredDefaultApplies() {
        assertThat(admittedCalls(BulkheadRegistry.of(
                        BulkheadConfig.custom().maxConcurrentCalls(3).build())))
                .isEqualTo(3);
    }

    @Test
    void bulkheadOfTheServiceAppliesWithItsDefaults() {
        BulkheadRegistry registry = BulkheadRegistry.ofDefaults();
        registry.bulkhead("distlock-txn-http-stock");

        assertThat(admittedCalls(registry)).isEqualTo(BulkheadConfig.DEFAULT_MAX_CONCURRENT_CALLS);
    }

    private static int admittedCalls(BulkheadRegistry registry) {
        BulkheadGuard guard = new BulkheadGuard(registry);
        for (int admitted = 0; admitted < ATTEMPTS; admitted++) {
            try {
                guard.enter("stock");
            } catch (RemoteCallException full) {
                return admitted;
            }
        }
        return ATTEMPTS;
    }
}
