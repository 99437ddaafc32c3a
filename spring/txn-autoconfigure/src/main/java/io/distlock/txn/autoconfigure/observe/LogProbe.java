package io.distlock.txn.autoconfigure.observe;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Pings a decision log when its gauge is read, and reports the previous result, so that a scrape never waits for the log. Thread-safe. */
final class LogProbe {

    static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Supplier<CompletionStage<?>> ping;
    private final LongSupplier nanoTime;

    /** The start of the ping that is in flight. */
    private final AtomicReference<@Nullable Long> startedNanos = new AtomicReference<>();

    private volatile double result = Double.NaN;

    LogProbe(Supplier<CompletionStage<?>> ping, LongSupplier nanoTime) {
        this.ping = ping;
        this.nanoTime = nanoTime;
    }

    /** Returns 1 if the latest ping succeeded, 0 if it failed or is overdue, and NaN until the first one has ended. */
    double read() {
        long now = nanoTime.getAsLong();
        Long started = startedNanos.compareAndExchange(null, now);
        if (started == null) {
            start();
        } else if (now - started > TIMEOUT.toNanos()) {
            return 0;
        }
        return result;
    }

    private void start() {
        try {
            var unused = ping.get().whenComplete((response, failure) -> ended(failure == null));
        } catch (RuntimeException e) {
            ended(false);
        }
    }

    private void ended(boolean isReachable) {
        result = isReachable ? 1 : 0;
        startedNanos.set(null);
    }
}
