package io.distlock.txn.engine;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Limits the reads that wait for one store while it is slow, typically because its connection pool is exhausted. A store is slow from the
 * first read that exceeds {@link #SLOW_FROM} until the next one that does not. One read always waits, so a store that stays slow is still read.
 *
 * <p>Thread-safe. A race between a fast and a slow read is corrected by the next read.
 */
final class SlowStoreLimit {

    /** Well below the lock wait of the calls that queue for a row. */
    private static final Duration SLOW_FROM = Duration.ofMillis(500);

    private final String participant;
    private final ScheduledExecutorService timer;

    /** A read that waits occupies a thread of the command's sender, which has 32 by default for all instances of this service. */
    private final Semaphore permits = new Semaphore(1);

    private volatile boolean slow;

    /** @param participant any participant of the store, for messages */
    SlowStoreLimit(String participant, ScheduledExecutorService timer) {
        this.participant = participant;
        this.timer = timer;
    }

    <T> CompletionStage<T> read(Supplier<CompletionStage<T>> query) {
        boolean needsPermit = slow;
        if (needsPermit && !permits.tryAcquire()) {
            return CompletableFuture.failedFuture(tooSlow());
        }
        CompletableFuture<T> read = query.get().toCompletableFuture();
        if (needsPermit) {
            releaseAfter(read);
        }
        CompletableFuture<T> result = read.copy(); // an abandoned read keeps its own timeout
        try {
            Future<?> alarm =
                    timer.schedule(() -> late(read, result, needsPermit), SLOW_FROM.toNanos(), TimeUnit.NANOSECONDS);
            var unused = read.whenComplete((value, failure) -> {
                if (alarm.cancel(false) && failure == null) {
                    slow = false;
                }
            });
        } catch (RejectedExecutionException shuttingDown) {
            result.completeExceptionally(shuttingDown);
        }
        return result;
    }

    private void late(CompletableFuture<?> read, CompletableFuture<?> result, boolean hasPermit) {
        if (read.isDone()) {
            return;
        }
        slow = true;
        if (hasPermit) {
            return;
        }
        if (permits.tryAcquire()) {
            releaseAfter(read);
        } else {
            result.completeExceptionally(tooSlow());
        }
    }

    private void releaseAfter(CompletableFuture<?> read) {
        var unused = read.whenComplete((value, failure) -> permits.release());
    }

    private TimeoutException tooSlow() {
        return new TimeoutException("The store of participant '%s' is slow, and a command is already waiting for it"
                .formatted(participant));
    }
}
