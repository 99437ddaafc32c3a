package io.distlock.txn.autoconfigure.idempotency;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Lets one call per key into its transaction, so that the repeats on this instance wait without a connection. The table still decides which
 * call takes effect. Thread-safe.
 */
final class RepeatQueue {

    private final Map<String, Turn> turns = new ConcurrentHashMap<>();

    private static final class Turn {
        private final ReentrantLock lock = new ReentrantLock(true);
        private int calls; // guarded by its entry in the map
    }

    /** Returns what ends the turn at its first call on the same thread; empty if the turn has not come in time. */
    Optional<Runnable> awaitTurn(String id, Duration waitTime) throws InterruptedException {
        Turn turn = turns.compute(id, (same, present) -> {
            Turn shared = present == null ? new Turn() : present;
            shared.calls++;
            return shared;
        });
        boolean hasTurn = false;
        try {
            hasTurn = (!turn.lock.hasQueuedThreads() && turn.lock.tryLock())
                    || turn.lock.tryLock(waitTime.toNanos(), TimeUnit.NANOSECONDS);
        } finally {
            if (!hasTurn) {
                leave(id);
            }
        }
        AtomicBoolean hasEnded = new AtomicBoolean();
        return !hasTurn
                ? Optional.empty()
                : Optional.of(() -> {
                    if (turn.lock.isHeldByCurrentThread() && !hasEnded.getAndSet(true)) {
                        turn.lock.unlock();
                        leave(id);
                    }
                });
    }

    private void leave(String id) {
        turns.computeIfPresent(id, (same, turn) -> --turn.calls == 0 ? null : turn);
    }
}
