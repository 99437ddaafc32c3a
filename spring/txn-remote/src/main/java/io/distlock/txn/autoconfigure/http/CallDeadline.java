package io.distlock.txn.autoconfigure.http;

import java.time.Duration;

/**
 * The time at which a call times out. An HTTP library can have a timer of the same length, which fires first if the thread of ours is
 * paused. So that both timers give the same exception, every failure after the deadline is reported as the call's timeout. Thread-safe.
 */
public final class CallDeadline {

    /** The JDK's HTTP client truncates the remaining time to milliseconds, so its timer can fire that much early. */
    private static final long TIMER_TOLERANCE_NANOS = Duration.ofMillis(2).toNanos();

    private final long deadlineNanos;

    private CallDeadline(long deadlineNanos) {
        this.deadlineNanos = deadlineNanos;
    }

    /** Returns the deadline of a call that starts now. */
    public static CallDeadline after(Duration timeout) {
        return new CallDeadline(System.nanoTime() + timeout.toNanos());
    }

    /** Whether a timer for this deadline may have fired. */
    public boolean hasPassed() {
        return deadlineNanos - System.nanoTime() <= TIMER_TOLERANCE_NANOS;
    }
}
