package io.distlock.txn.xa;

import java.time.Duration;

/** A source whose sessions are replaced, so that they follow the application's pool when the address of its database moves. Thread-safe. */
public interface RenewableSource extends XaSource {

    /** Returns how long the application's pool keeps a connection; not positive if that is unlimited or unknown. */
    default Duration lifetime() {
        return Duration.ZERO;
    }

    /** Whether a session can be opened now without waiting for the application's work. */
    default boolean hasCapacity() {
        return true;
    }

    /** Whether opening a session would certainly wait. Without this knowledge, a missing branch is worth the risk. */
    default boolean isExhausted() {
        return !hasCapacity();
    }

    /**
     * Returns how many sessions can be opened without waiting for a login. If there is none, it starts a login in the background. A source
     * that cannot do that sets no limit. Does not block.
     */
    default int requestSpare() {
        return Integer.MAX_VALUE;
    }

    /** Whether sessions are borrowed from the application's pool, which reuses their connections. */
    default boolean isShared() {
        return false;
    }

    /** Prevents later sessions from reusing any connection that exists now, unless the source {@link #isShared}. Does not block. */
    default void evictConnections() {}
}
