package io.distlock.lock.interceptor.optimistic;

import io.distlock.lock.LockKey;
import io.distlock.lock.engine.WaitBudget;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Orders the writing attempts of this process on a contended key. Of two that overlap, only one can commit, and a retry would usually
 * lose to a newer call again. A retry therefore waits for the attempt before it, and later attempts queue behind it until none is left.
 * Every wait is bounded, and only the version protects the data. Thread-safe.
 */
public final class RetryQueues {

    private final Map<LockKey, Turn> newest = new ConcurrentHashMap<>();

    /** Adds an attempt, which the caller must end. */
    Turn enter(LockKey key, boolean isRetry) {
        return newest.compute(key, (same, previous) -> new Turn(key, previous, isRetry));
    }

    /** One attempt. Its methods are confined to the thread of the call. */
    final class Turn {

        private final LockKey key;
        private final boolean isContended;
        private final CountDownLatch started = new CountDownLatch(1);
        private final CountDownLatch ended = new CountDownLatch(1);
        private @Nullable Turn previous;

        private Turn(LockKey key, @Nullable Turn previous, boolean isRetry) {
            this.key = key;
            this.isContended = isRetry || (previous != null && previous.isContended);
            this.previous = isContended ? previous : null;
        }

        /** Waits until the previous attempt has ended or has run for {@code patience}. An interrupt ends the wait, and stays set. */
        void await(Duration patience, WaitBudget budget) {
            try {
                if (previous != null && previous.started.await(budget.left().toNanos(), TimeUnit.NANOSECONDS)) {
                    long nanos = Math.min(patience.toNanos(), budget.left().toNanos());
                    var unused = previous.ended.await(nanos, TimeUnit.NANOSECONDS);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } finally {
                previous = null;
                started.countDown();
            }
        }

        /** Ends the attempt. If it did not try to commit, as after a sale has ended, such calls do not conflict, and new ones run at once. */
        void end(boolean hasCompeted) {
            newest.computeIfPresent(key, (same, last) -> hasCompeted && last != this ? last : null);
            ended.countDown();
        }
    }
}
