package io.distlock.lock.engine;

import io.distlock.lock.LockHandle;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockMode;
import io.distlock.lock.LockRequest;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** What transactions know of one acquisition of one key. Its reentrant handles share it. Not API. Thread-safe. */
public final class Acquisition {

    private final AbstractLockHandle handle;
    private final LockRequest request;
    private final Set<Object> advisoryLocks = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean hadAdvisoryLock = new AtomicBoolean();
    private final AtomicReference<@Nullable Runnable> beforeRelease = new AtomicReference<>();
    private final AtomicReference<@Nullable Runnable> onLeave = new AtomicReference<>();

    /** The thread that has called {@link #onLeave}. */
    private volatile @Nullable Thread thread;

    private volatile boolean isClosedElsewhere;

    Acquisition(AbstractLockHandle handle, LockRequest request) {
        this.handle = handle;
        this.request = request;
    }

    /** Returns one for each key of a handle, or none if the handle is not from an engine. */
    public static List<Acquisition> of(LockHandle handle) {
        if (handle instanceof JointLock joint) {
            return joint.parts().stream().flatMap(part -> of(part).stream()).toList();
        }
        LockHandle outermost = handle instanceof NestedLock nested ? nested.outermost : handle;
        return outermost instanceof AbstractLockHandle own ? List.of(own.acquisition()) : List.of();
    }

    /** Returns a new reentrant handle for these acquisitions of one engine, also if they are lost or released. */
    public static LockHandle reenter(List<Acquisition> acquisitions) {
        List<LockHandle> parts = acquisitions.stream()
                .<LockHandle>map(acquisition -> new NestedLock(acquisition.handle))
                .toList();
        return parts.size() == 1
                ? parts.get(0)
                : new JointLock(acquisitions.get(0).handle.services(), parts);
    }

    public LockKey key() {
        return handle.key();
    }

    public LockRequest request() {
        return request;
    }

    /** Whether its owner has released it. It may still be {@linkplain HoldLimit#extend extended}. */
    public boolean isClosed() {
        return handle.isReleaseRequested();
    }

    /** Whether its owner has released it, and nothing extends it. */
    public boolean isReleased() {
        return handle.hasReleaseBegun();
    }

    /** Adds an action that runs on the releasing thread, while the lock can still be extended. */
    public void beforeRelease(Runnable action) {
        beforeRelease.updateAndGet(earlier -> earlier == null
                ? action
                : () -> {
                    earlier.run();
                    action.run();
                });
    }

    /** Sets the action that runs once when it leaves the calling thread, because its handle is released, or bound to another thread. */
    public void onLeave(Runnable action) {
        thread = Thread.currentThread();
        onLeave.set(action);
    }

    /** Whether the action of {@link #onLeave} has yet to run. */
    public boolean awaitsLeave() {
        return onLeave.get() != null;
    }

    /** Whether another thread than that of {@link #onLeave} has released it, and no reentry has taken it back since. */
    public boolean isClosedElsewhere() {
        return isClosedElsewhere;
    }

    public void takenBack() {
        isClosedElsewhere = false;
    }

    /** Whether at least one lease has passed since it was lost. */
    public boolean isLostForALease() {
        return handle instanceof HeldLock held && held.isLostForALease();
    }

    void bound() {
        if (isElsewhere()) {
            runOnce(onLeave);
        }
    }

    void releasing() {
        if (isElsewhere() && !isClosed()) {
            isClosedElsewhere = true;
        }
        runOnce(onLeave);
        runOnce(beforeRelease);
    }

    private boolean isElsewhere() {
        Thread own = thread;
        return own != null && !own.equals(Thread.currentThread());
    }

    private static void runOnce(AtomicReference<@Nullable Runnable> pending) {
        Runnable action = pending.getAndSet(null);
        if (action != null) {
            action.run();
        }
    }

    /** False if the store excludes only the threads of this process. The successor of a holder with a maximum hold time must not wait for it. */
    public boolean needsAdvisoryLock() {
        return request.mode() != LockMode.READ
                && request.maxHoldTime().isEmpty()
                && !handle.services().store().name().equals("memory")
                && handle.isValid();
    }

    /** The open transactions that hold an advisory lock of a database for it. */
    public Set<Object> advisoryLocks() {
        return advisoryLocks;
    }

    /** Records that a transaction has taken an advisory lock, and returns whether it is the first. */
    public boolean advisoryLockTaken(Object transaction) {
        advisoryLocks.add(transaction);
        return !hadAdvisoryLock.getAndSet(true);
    }
}
