package io.distlock.lock.redis;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Decides whether the grants of one connection wait for a replica, from the responses to {@code INFO} and {@code WAIT}. Thread-safe: the
 * monitor guards all fields.
 */
final class ReplicaState {

    private static final long LISTING_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long REJECTION_NANOS = Duration.ofMinutes(1).toNanos();

    /**
     * How long after a listing without replicas a new one counts as synchronizing, unless it confirms a write. The next listing follows
     * within a second, and Redis can start the stream of an online replica only at its next acknowledgement, a second later.
     */
    private static final long JOINING_NANOS = Duration.ofSeconds(3).toNanos();

    private final LongSupplier nanoTime;
    private final Consumer<String> whenRejected;
    private boolean waits = true;
    private long nextListingNanos;
    private long joinedNanos;

    /** @param whenRejected receives the error of a server that does not offer one of the commands */
    ReplicaState(LongSupplier nanoTime, Consumer<String> whenRejected) {
        this.nanoTime = nanoTime;
        this.whenRejected = whenRejected;
        this.nextListingNanos = nanoTime.getAsLong();
        this.joinedNanos = nextListingNanos;
    }

    synchronized boolean waits() {
        return waits;
    }

    synchronized boolean isListingDue() {
        return nanoTime.getAsLong() - nextListingNanos >= 0;
    }

    /** Whether a replica that is listed as online may still be synchronizing. */
    synchronized boolean isJoining() {
        return nanoTime.getAsLong() - joinedNanos < 0;
    }

    /** A replica without an offset gets one {@code WAIT}, because that of a master which has never written has none either. */
    synchronized void listed(ReplicaListing listing) {
        update(waits ? listing.online() : listing.loaded());
    }

    synchronized void listedAfterTimeout(ReplicaListing listing) {
        update(listing.loaded());
    }

    synchronized void confirmed() {
        joinedNanos = nanoTime.getAsLong();
    }

    void rejected(String error) {
        synchronized (this) {
            waits = false;
            nextListingNanos = nanoTime.getAsLong() + REJECTION_NANOS;
        }
        whenRejected.accept(error);
    }

    private void update(List<String> replicas) {
        long now = nanoTime.getAsLong();
        waits = !replicas.isEmpty();
        nextListingNanos = now + LISTING_NANOS;
        if (!waits) {
            joinedNanos = now + JOINING_NANOS;
        }
    }
}
