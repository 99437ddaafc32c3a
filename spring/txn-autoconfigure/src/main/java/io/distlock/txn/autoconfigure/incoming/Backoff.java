package io.distlock.txn.autoconfigure.incoming;

import io.distlock.txn.engine.RetryPause;
import java.util.function.LongSupplier;

/** The growing pause of a polled operation that keeps failing. Thread-safe: guarded by itself. */
final class Backoff {

    private final RetryPause pause;
    private final LongSupplier nanoTime;
    private int failures;
    private long resumeNanos;

    Backoff(RetryPause pause, LongSupplier nanoTime) {
        this.pause = pause;
        this.nanoTime = nanoTime;
    }

    synchronized boolean isPausing() {
        return failures > 0 && nanoTime.getAsLong() - resumeNanos < 0;
    }

    /** Starts a pause, and returns whether this failure should be logged as a warning. */
    synchronized boolean failed() {
        failures++;
        resumeNanos = nanoTime.getAsLong() + pause.beforeAttempt(failures + 1);
        return RetryPause.isWorthAWarning(failures);
    }

    synchronized void succeeded() {
        failures = 0;
    }
}
