package io.distlock.txn.messaging;

import java.time.Duration;

/** Feeds the relay with the messages of one stored format, and records the results. Confined to the relay's thread. */
interface MessageSource {

    /** Does the work that is due, and returns the nanoseconds until there is more, unless the relay is woken. Blocks on the database. */
    long step() throws Exception;

    /** Whether all messages that this instance knows of are delivered and recorded, or have failed. */
    boolean isIdle();

    /** Records what it can, and leaves the rest to other instances. */
    default void close() throws Exception {}

    /** Returns the time from a failure to the next attempt. */
    static Duration backoff(Duration retryInterval, int attempts) {
        return retryInterval.multipliedBy(Math.min(attempts, 6));
    }
}
