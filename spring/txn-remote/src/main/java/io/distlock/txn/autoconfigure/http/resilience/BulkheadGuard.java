package io.distlock.txn.autoconfigure.http.resilience;

import io.distlock.txn.autoconfigure.http.CallGuard;
import io.distlock.txn.remote.RemoteCallException;
import io.github.resilience4j.bulkhead.Bulkhead;
import io.github.resilience4j.bulkhead.BulkheadConfig;
import io.github.resilience4j.bulkhead.BulkheadFullException;
import io.github.resilience4j.bulkhead.BulkheadRegistry;

/**
 * Limits the concurrent calls to a service with the bulkhead {@code distlock-txn-http-<target>}, if the application has configured that
 * bulkhead or the registry's default. Resilience4j's starter creates a registry unasked, whose built-in limit would fail transactions.
 * Thread-safe.
 */
record BulkheadGuard(BulkheadRegistry registry) implements CallGuard {

    private static final BulkheadConfig BUILT_IN = BulkheadConfig.ofDefaults();

    @Override
    public Permit enter(String target) {
        String name = "distlock-txn-http-" + target;
        if (registry.find(name).isEmpty() && isBuiltIn(registry.getDefaultConfig())) {
            return new Unlimited();
        }
        Bulkhead bulkhead = registry.bulkhead(name);
        try {
            bulkhead.acquirePermission();
        } catch (BulkheadFullException e) {
            RemoteCallException refused = new RemoteCallException(
                    "Service '%s' was not called: bulkhead '%s' is full".formatted(target, bulkhead.getName()));
            refused.initCause(e);
            throw refused;
        }
        return new BulkheadPermit(bulkhead);
    }

    private static boolean isBuiltIn(BulkheadConfig config) {
        return config.getMaxConcurrentCalls() == BUILT_IN.getMaxConcurrentCalls()
                && config.getMaxWaitDuration().equals(BUILT_IN.getMaxWaitDuration());
    }

    private record Unlimited() implements Permit {

        @Override
        public void answered() {}

        @Override
        public void failed(Throwable cause) {}

        @Override
        public void unused() {}
    }

    private record BulkheadPermit(Bulkhead bulkhead) implements Permit {

        @Override
        public void answered() {
            bulkhead.onComplete();
        }

        @Override
        public void failed(Throwable cause) {
            bulkhead.onComplete();
        }

        @Override
        public void unused() {
            bulkhead.releasePermission();
        }
    }
}
