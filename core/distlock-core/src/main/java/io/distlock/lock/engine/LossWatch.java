package io.distlock.lock.engine;

import io.distlock.lock.LockHandle;
import java.util.IdentityHashMap;

/**
 * Rules out the loss of any number of locks in constant time. None is lost while their engines have reported no loss at all, and the earliest
 * of their deadlines has not passed. Not API. Not thread-safe.
 */
public final class LossWatch {

    private record Bound(long losses, long endNanos) {}

    private final IdentityHashMap<EngineServices, Bound> bounds = new IdentityHashMap<>(2);
    private boolean hasHoldLimit;

    /** Returns false if the handle is not from an engine, and so cannot be watched. */
    public boolean add(LockHandle handle) {
        if (handle instanceof JointLock joint) {
            return joint.parts().stream().allMatch(this::add);
        }
        if (handle instanceof NestedLock nested) {
            return add(nested.outermost);
        }
        if (!((handle instanceof SharedLock reader ? reader.grant() : handle) instanceof HeldLock held)) {
            return false;
        }
        long losses =
                held.services().losses().get(); // before the status, so that a concurrent loss shows in one of them
        long endNanos = held.isLost() ? Long.MIN_VALUE : held.grant().earliestEndNanos();
        bounds.merge(
                held.services(),
                new Bound(losses, endNanos),
                (first, next) -> new Bound(first.losses(), Math.min(first.endNanos(), endNanos)));
        hasHoldLimit |= held.grant().hasHoldLimit();
        return true;
    }

    /** Once this is true, it stays true. The caller then checks each handle, and starts a new watch. */
    public boolean mayHaveLoss() {
        return bounds.entrySet().stream()
                .anyMatch(each -> each.getKey().now() >= each.getValue().endNanos()
                        || each.getKey().losses().get() != each.getValue().losses());
    }

    /** Whether one of the locks has a maximum hold time. */
    public boolean hasHoldLimit() {
        return hasHoldLimit;
    }
}
