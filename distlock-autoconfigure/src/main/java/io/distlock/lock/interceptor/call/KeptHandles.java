package io.distlock.lock.interceptor.call;

import io.distlock.lock.LockContext;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockRequest;
import io.distlock.lock.OnLost;
import io.distlock.lock.ReleaseTime;
import io.distlock.lock.engine.Acquisition;
import io.distlock.lock.engine.HoldLimit;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The handles and thread locks that cover the open transactions of each thread. A transaction has a reentrant handle of its own for each,
 * with which it checks the lock before its commit, and outlasts the application's release. By default, that handle stays out of the {@link LockContext},
 * where it would make an unbound handle reentrant, and hide the current one. Thread-safe.
 */
public final class KeptHandles {

    private static final LockContext.Scope NOTHING = () -> {};
    private static final Duration POLL = Duration.ofMillis(5);

    /** @param takenAt when the application last acquired it, in nanoseconds */
    private record Kept(Acquisition acquisition, AnnotatedLock lock, AtomicLong takenAt) {

        /** After the application's release, the transaction is the holder. */
        boolean isHeldByTransaction() {
            return lock.extendsOuter() && acquisition.isClosed();
        }

        /** Whether the handle is open without being bound here, so that only another thread can be about to close it. */
        boolean awaitsClose() {
            return lock.extendsOuter()
                    && !acquisition.isClosed()
                    && lock.handle().isValid()
                    && LockContext.current().handles(acquisition.key()).isEmpty();
        }

        /** A minimum hold time also delays or refuses this transaction's next acquisition. */
        boolean awaitMinHoldTime(Duration waitTime) {
            long end = takenAt.get()
                    + acquisition.request().minHoldTime().orElse(Duration.ZERO).toNanos();
            for (long left; (left = end - System.nanoTime()) > 0; LockSupport.parkNanos(left)) {
                if (left > waitTime.toNanos() || Thread.currentThread().isInterrupted()) {
                    return false;
                }
            }
            takenAt.set(System.nanoTime());
            return true;
        }
    }

    @SuppressWarnings("ThreadLocalUsage") // each application has its own
    private final ThreadLocal<@Nullable Map<LockKey, Kept>> ofThread = new ThreadLocal<>();

    @SuppressWarnings("ThreadLocalUsage") // each application has its own
    private final ThreadLocal<AtomicLong> requests = ThreadLocal.withInitial(AtomicLong::new);

    private final AnnotatedLocks annotatedLocks;

    KeptHandles(AnnotatedLocks annotatedLocks) {
        this.annotatedLocks = annotatedLocks;
    }

    /**
     * Lets a handle cover the active transaction, unless that or an enclosing one already has it.
     *
     * @param lasts whether the lock is kept until the transaction ends
     * @param binds whether the transaction binds it meanwhile, as it does the lock of an annotated method
     */
    void add(LockHandle handle, boolean lasts, boolean binds, OnLost onLost, AfterTransaction transaction) {
        List<Acquisition> acquisitions = Acquisition.of(handle);
        Map<LockKey, Kept> present = ofThread.get();
        Map<LockKey, Kept> kept = present == null ? new HashMap<>() : present;
        if (acquisitions.stream().allMatch(each -> covers(kept.get(each.key()), each, lasts))) {
            return;
        }
        LockHandle own = Acquisition.reenter(acquisitions);
        if (lasts) {
            HoldLimit.extend(own);
        }
        if (AnnotatedLock.isReleased(own)) { // by another thread, just now
            own.close();
            return;
        }
        var operation = ActionInvocation.operation(
                acquisitions.get(0).request(),
                "",
                onLost,
                lasts ? ReleaseTime.AFTER_TRANSACTION : ReleaseTime.AFTER_METHOD);
        var lock = new AnnotatedLock(new AnnotatedLock.Call(null, operation, lasts), own, List.of(), annotatedLocks);
        acquisitions.forEach(each -> kept.put(each.key(), new Kept(each, lock, new AtomicLong(System.nanoTime()))));
        LockContext.Scope scope = binds ? own.bind() : NOTHING;
        Runnable leave = () -> {
            scope.close();
            acquisitions.forEach(each ->
                    kept.computeIfPresent(each.key(), (key, one) -> one.lock().equals(lock) ? null : one));
            if (all().findAny().isEmpty()) {
                ofThread.remove();
            }
        };
        transaction.register(lock, leave, lock::releaseAfterCompletions);
        ofThread.set(kept);
    }

    /**
     * Waits until the requested locks that this thread's transactions keep are closed, as by a thread to which they were handed off. The
     * request can then reenter them. In the queue, it would wait for its own transaction.
     *
     * @return the request with the wait time that is left
     */
    public LockRequest awaitClose(LockRequest request) {
        Map<LockKey, Kept> kept = ofThread.get();
        if (kept == null) {
            return request;
        }
        Duration waitTime = request.waitTime().orElseThrow();
        Duration left = waitTime;
        long start = System.nanoTime();
        for (LockKey key : request.keys()) {
            Kept one = kept.get(key);
            while (one != null
                    && one.awaitsClose()
                    && !left.isZero()
                    && !Thread.currentThread().isInterrupted()) {
                LockSupport.parkNanos(POLL.toNanos());
                left = LockRequest.isUnlimited(waitTime) ? waitTime : waitTime.minusNanos(System.nanoTime() - start);
                left = left.isNegative() ? Duration.ZERO : left;
            }
        }
        return request.withWaitTime(left);
    }

    /** Lets a request reenter the locks that only this thread's transactions still hold, until the scope is closed. */
    public LockContext.Scope bind(LockRequest request, Duration waitTime) {
        if (!LockedCall.isAcquiring()) {
            requests.get().incrementAndGet();
        }
        Map<LockKey, Kept> kept = ofThread.get();
        if (kept == null) {
            return NOTHING;
        }
        LockContext context = LockContext.current();
        for (LockKey key : request.keys()) {
            Kept one = kept.get(key);
            if (one != null && one.isHeldByTransaction() && one.awaitMinHoldTime(waitTime)) {
                context = context.with(Acquisition.reenter(List.of(one.acquisition())));
            }
        }
        return context.attach();
    }

    /** See {@link io.distlock.spring.OwnLocks#watch}. */
    public BooleanSupplier watch() {
        AtomicLong count = requests.get();
        long before = count.get();
        boolean isBound = !LockContext.current().handles().stream().allMatch(annotatedLocks::contains);
        return () -> isBound || count.get() != before;
    }

    /** Whether this thread has any. */
    public boolean arePresent() {
        return ofThread.get() != null;
    }

    /** Whether a transaction of this thread keeps a lock that the application has released. */
    public boolean keepReleasedLock() {
        return all().anyMatch(Kept::isHeldByTransaction);
    }

    Stream<AnnotatedLock> locks() {
        return all().map(Kept::lock).distinct().filter(lock -> !lock.isReleased() && !lock.hasEndedEarly());
    }

    private Stream<Kept> all() {
        Map<LockKey, Kept> kept = ofThread.get();
        return kept == null ? Stream.empty() : kept.values().stream();
    }

    private static boolean covers(@Nullable Kept kept, Acquisition acquisition, boolean lasts) {
        return kept != null
                && kept.acquisition().equals(acquisition)
                && (kept.lock().extendsOuter() || !lasts);
    }
}
