package io.distlock.lock.redis;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * The latest result of a connection's {@link KeySpaceProbe}. It expires with a reconnection, and also with time, because a proxy can add a
 * shard without closing its connections. Thread-safe.
 */
final class ProbeResult {

    static final Duration MAX_AGE = Duration.ofSeconds(10);

    private record Result(boolean passed, int connection, long atNanos) {}

    private final LongSupplier nanoTime;
    private final AtomicInteger connection = new AtomicInteger();
    private volatile Result latest = new Result(true, -1, 0);

    ProbeResult(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** A number that changes with each reconnection. */
    int connection() {
        return connection.get();
    }

    void connectionChanged() {
        connection.incrementAndGet();
    }

    /** @param connection the number at the start of the probe */
    void set(boolean passed, int connection) {
        latest = new Result(passed, connection, nanoTime.getAsLong());
    }

    boolean isExpired() {
        Result result = latest;
        return result.connection() != connection.get() || nanoTime.getAsLong() - result.atNanos() >= MAX_AGE.toNanos();
    }

    boolean hasFailed() {
        return !latest.passed();
    }
}
