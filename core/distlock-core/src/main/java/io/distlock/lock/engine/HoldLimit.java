package io.distlock.lock.engine;

import io.distlock.lock.LockHandle;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;

/** Lets transactions and adapters read and change how long the engine's handles hold their locks. Ignores other handles. Not API. Thread-safe. */
public final class HoldLimit {

    private HoldLimit() {}

    /** Keeps the locks that a new handle has reentered until it is released, even if their outer handles are released first. */
    public static void extend(LockHandle handle) {
        if (handle instanceof JointLock joint) {
            joint.parts().forEach(HoldLimit::extend);
        } else if (handle instanceof NestedLock nested) {
            nested.extend();
        }
    }

    /** Returns the outermost handles of the locks that a handle has reentered. */
    public static List<LockHandle> reentered(LockHandle handle) {
        if (handle instanceof JointLock joint) {
            return joint.parts().stream()
                    .flatMap(part -> reentered(part).stream())
                    .toList();
        }
        return handle instanceof NestedLock nested ? List.of(nested.outermost) : List.of();
    }

    /** Lets the release ignore the minimum hold time. A reentered lock keeps that of its outer call. */
    public static void skipMinimum(LockHandle handle) {
        if (handle instanceof JointLock joint) {
            joint.parts().forEach(HoldLimit::skipMinimum);
        } else if ((handle instanceof SharedLock reader ? reader.grant() : handle) instanceof HeldLock held) {
            held.skipMinHold();
        }
    }

    /** Returns the lease that the store has granted for one exclusive lock. */
    public static Optional<Duration> grantedLease(LockHandle handle) {
        return handle instanceof HeldLock held ? Optional.of(held.grant().lease()) : Optional.empty();
    }

    /** Schedules the release of one exclusive lock on its engine's timer. Empty for another handle, or if the engine has ended. */
    public static Optional<Future<?>> releaseAfter(LockHandle handle, Duration delay) {
        return handle instanceof HeldLock held
                ? held.services().schedule(handle::releaseAsync, delay)
                : Optional.empty();
    }

    /** Suspends the maximum hold time while a commit is pending. Idempotent. A lock that has expired stays lost. */
    public static void setPending(LockHandle handle, Object commit, boolean isPending) {
        if (handle instanceof JointLock joint) {
            joint.parts().forEach(part -> setPending(part, commit, isPending));
        } else if (handle instanceof NestedLock nested) {
            setPending(nested.outermost, commit, isPending);
        } else if ((handle instanceof SharedLock reader ? reader.grant() : handle) instanceof HeldLock held) {
            held.grant().queue().setPending(held, commit, isPending);
        }
    }
}
