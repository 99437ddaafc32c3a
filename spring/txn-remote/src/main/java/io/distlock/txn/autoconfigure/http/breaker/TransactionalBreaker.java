package io.distlock.txn.autoconfigure.http.breaker;

import java.util.function.Function;
import java.util.function.Supplier;
import org.springframework.cloud.client.circuitbreaker.CircuitBreaker;

/** A circuit breaker whose remote calls stay in the caller's transaction. Thread-safe. */
record TransactionalBreaker(String id, CircuitBreaker delegate, Supplier<BreakerRuns> runs) implements CircuitBreaker {

    @Override
    @SuppressWarnings("NullAway") // breakers pass a cause, and only JDK 22+ reads the annotation that allows null
    public <T> T run(Supplier<T> work, Function<Throwable, T> fallback) {
        BreakerRuns.Run run = runs.get().begin(id).orElse(null);
        if (run == null) {
            return delegate.run(work, fallback);
        }
        return delegate.run(() -> run.execute(work), cause -> {
            run.fallingBack(cause);
            return fallback.apply(cause);
        });
    }
}
