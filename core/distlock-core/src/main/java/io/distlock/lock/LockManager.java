package io.distlock.lock;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Acquires distributed locks from code. Thread-safe.
 *
 * <pre>{@code
 * locks.run(LockRequest.of("stock", sku), () -> stock.take(sku));
 * Receipt receipt = locks.call(LockRequest.of("payment", id), () -> settle(id));
 * }</pre>
 *
 * <p>Prefer {@link #run} and {@link #call}, which behave like {@link DistributedLock}. The other methods return a {@link LockHandle} that
 * you must close.
 *
 * <p>The threads of a process get a lock in the order of their calls. So do processes, if the store is {@linkplain
 * io.distlock.lock.spi.LockCapability#FAIR fair}. A thread to which the lock is {@linkplain LockContext bound} reenters it at once, with the
 * same fencing token. Such a nested handle ends with the outermost one.
 *
 * <p>Acquiring throws {@link IllegalArgumentException} if the store does not support the request, and {@link LockUpgradeException} if the
 * caller holds a read lock and requests the write lock.
 */
public interface LockManager {

    /** Runs an action without a result under the lock, as {@link #call} does. Use {@code call} for an action that starts a future. */
    default <E extends Exception> void run(LockRequest request, LockedRunnable<E> action) throws E {
        var unused = call(request, () -> {
            action.run();
            return true;
        });
    }

    /**
     * Runs an action under the lock on the calling thread, and returns its result. The action can reenter the lock, and gets its fencing
     * token from {@link LockHandle#current()}.
     *
     * <p>Inside a transaction, the auto-configured bean holds the lock until that transaction ends, even if the caller closes an enclosing
     * handle earlier. The commit fails if the lock was lost, and automatic fencing applies. Without a transaction, with {@link
     * ReleaseTime#AFTER_METHOD}, or on a manager that you create yourself (also through a {@code LockManagers} bean), the lock is released
     * when the action returns.
     *
     * <p>If the action returns an unfinished {@link CompletionStage} or {@code Future}, other than a {@code ScheduledFuture}, the lock is also
     * held until that completes. For a {@code CompletableFuture}, you get another one, which fails with {@link LockLostException} if the lock
     * was lost meanwhile. A more specific type, such as a driver's own future, is returned as it is: it reports no loss, and cancelling it
     * releases the lock. In a transaction, a later call for the same lock waits for the unfinished work, for up to its {@code waitTime}.
     *
     * <p>A lazy result is rejected after the action has run, because its work has not started. Examples are a {@code Mono}, a {@code Stream},
     * and a {@code Callable} that is a lambda or of an anonymous class.
     *
     * @throws LockNotAcquiredException if the lock was not acquired, so the action has not run
     * @throws LockLostException if the action has returned, but the lock was lost while it ran
     * @throws E what the action throws
     */
    <T extends @Nullable Object, E extends Exception> T call(LockRequest request, LockedCallable<T, E> action) throws E;

    /**
     * Waits for the lock for up to the request's {@code waitTime}. A slow store has at least 2 seconds for its first response.
     *
     * <p>With the auto-configured bean, a handle covers the writing transaction in which it is acquired, and those that begin while it is
     * bound. They fail if it is lost, and {@linkplain LockRequest#withRelease keep} an exclusive lock until they end.
     *
     * <p>An exclusive handle also covers the writing transactions that this thread begins, until it is closed or bound to another thread, or
     * its servlet request or {@code @Scheduled} run ends. After a loss, that lasts for one more lease, or until the thread acquires another
     * such handle with all its keys. Work under an exclusive call that holds all its keys is exempt.
     * A request with a {@code maxHoldTime} or {@link ReleaseTime#AFTER_METHOD} opts out. Only {@link LockHandle#bind()} makes a handle
     * reentrant.
     *
     * @return empty if the lock stayed busy, or if the thread was interrupted, whose flag is then set again
     * @throws LockNotAcquiredException if too many calls are waiting, the manager was stopped, or a former holder's transaction stays open
     * @throws LockStoreException if the store did not respond in time; the lock is not held
     * @throws LockLostException if the caller would reenter a lock that it has lost
     */
    Optional<LockHandle> tryAcquire(LockRequest request);

    /**
     * Waits for the lock as {@link #tryAcquire} does, and throws instead of returning an empty result.
     *
     * @throws LockNotAcquiredException if the lock stayed busy, or the thread was interrupted
     */
    LockHandle acquire(LockRequest request);

    /**
     * Acquires the lock as {@link #acquire} does, without blocking. The stage completes on a thread of the manager. Cancelling its future
     * ends the wait, and releases a lock that arrives later. You must still release a lock that has already arrived, even if an adapter
     * such as Kotlin's {@code await} drops it.
     */
    CompletionStage<LockHandle> acquireAsync(LockRequest request);

    /**
     * Asks the store whether any process has the lock, in any mode, without acquiring it or queuing. Blocks until the store responds.
     *
     * <p>The result can be outdated at once, so use it only for information. A lock counts as taken during its {@code minHoldTime} and
     * {@code keepIdle}, and after a crash until its lease expires. The quorum store can report a crashed holder until the next acquisition.
     *
     * @throws LockStoreException if the store did not respond
     */
    boolean isLocked(LockKey key);

    /**
     * The action of {@link LockManager#run}.
     *
     * @param <E> its checked exception, which the compiler infers
     */
    @FunctionalInterface
    interface LockedRunnable<E extends Exception> {

        void run() throws E;
    }

    /**
     * The action of {@link LockManager#call}.
     *
     * @param <T> its result
     * @param <E> its checked exception, which the compiler infers
     */
    @FunctionalInterface
    interface LockedCallable<T extends @Nullable Object, E extends Exception> {

        T call() throws E;
    }
}
