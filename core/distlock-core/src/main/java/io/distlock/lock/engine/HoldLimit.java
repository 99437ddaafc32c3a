package io.distlock.lock.engine;

import io.distlock.lock.LockHandle;

/** Suspends the maximum hold time while commits that can no longer be stopped wait for their outcome. Not API. Thread-safe. */
public final class HoldLimit {

    private HoldLimit() {}

    /** Records whether a commit under the handle's locks is pending. Idempotent. A lock that has expired stays lost. */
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
