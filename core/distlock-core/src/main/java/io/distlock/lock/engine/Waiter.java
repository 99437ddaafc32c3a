package io.distlock.lock.engine;

import io.distlock.lock.DistributedLockException;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockMode;
import io.distlock.lock.LockNotAcquiredException;
import io.distlock.lock.LockRequest;
import io.distlock.lock.spi.AcquireCommand;
import io.distlock.lock.spi.AcquireResult;
import io.distlock.lock.spi.LockStore;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A call of this process that waits for a lock. {@code done} is guarded by the monitor of the queue; the result is set after that was
 * left, because the caller may go on at once.
 */
final class Waiter {

    /** Where a call waits. Thread-safe. */
    interface Place {

        /**
         * Ends the wait of a call that was interrupted or cancelled, or cannot wait any longer: its result is settled right after, if it
         * was not before.
         */
        void giveUp(Waiter waiter, String why);

        /**
         * Ends the wait of a call whose time is over. Where the store has not said yet whether the lock is free, its answer still counts, so
         * that a call that is ready to wait gets no less than one that tries once.
         */
        void timeIsOver(Waiter waiter, String why);
    }

    /** How long a call that tries once waits for a process which only keeps the lock to give it up. */
    private static final Duration RECALL_TIME = Duration.ofMillis(100);

    private final LockRequest request;
    private final Duration waitTime;
    private final Duration leaseTime;
    private final String thread;
    private final boolean oneOfSeveral;
    private final CompletableFuture<LockHandle> result = new CompletableFuture<>();

    /** Runs what depends on an asynchronous result; null for a thread that is parked on it. */
    private final @Nullable Executor continuations;

    /** Sends an acquire for this call, together with others; null to send it alone. */
    private final @Nullable Function<AcquireCommand, CompletionStage<AcquireResult>> batch;

    private boolean done;
    private long queuedNanos;

    Waiter(LockRequest request, @Nullable Executor continuations) {
        this.request = request;
        Duration asked = request.waitTime().orElse(LockRequest.DEFAULT_WAIT_TIME);
        this.waitTime = asked.isZero() && request.keepIdle().isPresent() ? RECALL_TIME : asked;
        this.leaseTime = request.leaseTime().orElse(LockRequest.DEFAULT_LEASE_TIME);
        this.thread = Thread.currentThread().getName();
        this.oneOfSeveral = request.asksForSeveral();
        this.continuations = continuations;
        this.batch = null;
    }

    /** Waits for one lock on behalf of a call: for one of its several locks, or for the read grant that it shares with others. */
    Waiter(
            Waiter call,
            LockKey key,
            Duration waitTime,
            @Nullable Function<AcquireCommand, CompletionStage<AcquireResult>> batch) {
        this.request = call.request.withKeys(List.of(key)).withWaitTime(waitTime);
        this.waitTime = waitTime;
        this.leaseTime = call.leaseTime;
        this.thread = call.thread;
        this.oneOfSeveral = call.oneOfSeveral;
        this.continuations = null;
        this.batch = batch;
    }

    /** Records when the call joined a queue, under that queue's monitor. */
    Waiter queuedAt(long nanos) {
        queuedNanos = nanos;
        return this;
    }

    static Duration longestWait(Collection<Waiter> queue, long nowNanos) {
        return Duration.ofNanos(queue.stream()
                .mapToLong(waiter -> nowNanos - waiter.queuedNanos)
                .max()
                .orElse(0));
    }

    CompletionStage<AcquireResult> acquireFrom(LockStore store, AcquireCommand command) {
        return batch == null ? store.acquire(command) : batch.apply(command);
    }

    /** Tells the caller, after the present event, that it does not get the lock; nothing if the waiter was settled before. */
    void refuse(DistributedLockException failure, KeyMonitor monitor) {
        if (settle()) {
            monitor.afterwards(() -> fail(failure));
        }
    }

    /** Settles the waiter once. */
    boolean settle() {
        boolean first = !done;
        done = true;
        return first;
    }

    /** Passes the lock on to the caller, or releases it where the caller has cancelled its future meanwhile. */
    void succeed(LockHandle handle) {
        if (continuations == null) {
            result.complete(handle);
            return;
        }
        continuations.execute(() -> {
            if (!result.complete(handle)) {
                handle.releaseAsync();
            }
        });
    }

    void fail(DistributedLockException failure) {
        if (continuations == null) {
            result.completeExceptionally(failure);
        } else {
            continuations.execute(() -> result.completeExceptionally(withKeys(failure)));
        }
    }

    /** Adds the keys of the whole request to the refusal of one of them. */
    DistributedLockException withKeys(DistributedLockException failure) {
        if (failure instanceof WaitRefusedException refused) {
            return new WaitRefusedException(refused, request.keys());
        }
        return failure instanceof LockNotAcquiredException
                ? new LockNotAcquiredException(String.valueOf(failure.getMessage()), request.keys(), failure)
                : failure;
    }

    /** Whether the store is asked once, without a place in its queue. */
    boolean triesOnce() {
        return waitTime.isZero();
    }

    /** Whether the caller does not wait for other calls of this process. */
    boolean leavesIfTakenHere() {
        return request.waitTime().filter(Duration::isZero).isPresent();
    }

    /** How long this process keeps the lock after the call has released it; zero for not at all. */
    Duration keepIdle() {
        return request.mode() == LockMode.READ
                ? Duration.ZERO
                : request.keepIdle().orElse(Duration.ZERO);
    }

    /** Whether the call asks for several locks. */
    boolean isOneOfSeveral() {
        return oneOfSeveral;
    }

    /** When the maximum hold time ends if the call starts to work at the given time. */
    long holdEndNanos(long sinceNanos) {
        return request.maxHoldTime().map(max -> sinceNanos + max.toNanos()).orElse(LeaseRules.NEVER);
    }

    /** Explains a busy response, which does not name the holder. Readers and minimum hold times of this process cause one too. */
    String busyReason() {
        String holder =
                switch (request.mode()) {
                    case READ -> "a writer holds it or waits for it";
                    case WRITE -> "a reader or another process holds it";
                    case EXCLUSIVE, OPTIMISTIC -> "another process holds it";
                };
        return request.minHoldTime().orElse(Duration.ZERO).isZero()
                ? holder
                : holder + ", or the minHoldTime of an earlier call has not expired";
    }

    LockRequest request() {
        return request;
    }

    Duration waitTime() {
        return waitTime;
    }

    Duration leaseTime() {
        return leaseTime;
    }

    String thread() {
        return thread;
    }

    CompletableFuture<LockHandle> result() {
        return result;
    }
}
