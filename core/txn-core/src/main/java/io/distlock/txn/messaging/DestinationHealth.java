package io.distlock.txn.messaging;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes the outage of a destination from the failure of single messages, by this instance's results. A destination is down if a
 * message fails and none was delivered in the preceding retry interval. Confined to the relay's thread.
 */
final class DestinationHealth {

    private static final int FAILED_LANES_MAX = 10_000;

    private final LongSupplier nanoTime;
    private final long retryIntervalNanos;
    private final long backoffMaxNanos;
    private final Map<Long, Status> destinations = new HashMap<>();

    private static final class Status {

        /** The lanes that have failed after the recovery, and therefore keep their backoff. */
        private final Set<Long> failedLanes = new HashSet<>();

        private @Nullable Long deliveredNanos;
        private @Nullable Long downNanos;
        private @Nullable Long recoveredNanos;
    }

    DestinationHealth(Duration retryInterval, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.retryIntervalNanos = retryInterval.toNanos();
        this.backoffMaxNanos =
                MessageSource.backoff(retryInterval, Integer.MAX_VALUE).toNanos();
    }

    /** Returns whether this ends an outage. The first delivery does, because another process may have seen one. */
    boolean delivered(long lane) {
        Status status = statusOf(lane);
        boolean recovers = status.deliveredNanos == null || status.downNanos != null;
        status.deliveredNanos = nanoTime.getAsLong();
        if (recovers) {
            status.downNanos = null;
            status.recoveredNanos = status.deliveredNanos;
            status.failedLanes.clear();
        }
        return recovers;
    }

    void failed(long lane) {
        Status status = statusOf(lane);
        if (!isWithin(status.deliveredNanos, retryIntervalNanos)) {
            status.downNanos = nanoTime.getAsLong();
            status.recoveredNanos = null;
        } else if (status.failedLanes.size() < FAILED_LANES_MAX) {
            status.failedLanes.add(lane);
        } else {
            status.recoveredNanos = null;
        }
    }

    /** Whether a lane's backoff dates from an outage that has ended, so that it need not be awaited. */
    boolean hasRecovered(long lane) {
        Status status = destinations.get(Lane.endOfDestination(lane));
        return status != null && isWithin(status.recoveredNanos, backoffMaxNanos) && !status.failedLanes.contains(lane);
    }

    boolean isDown(long lane) {
        Status status = destinations.get(Lane.endOfDestination(lane));
        return status != null && isDown(status);
    }

    boolean isAnyDown() {
        return destinations.values().stream().anyMatch(this::isDown);
    }

    /** Without further attempts, an outage is remembered until another instance has had time to retry every message. */
    private boolean isDown(Status status) {
        return isWithin(status.downNanos, 2 * backoffMaxNanos);
    }

    private boolean isWithin(@Nullable Long sinceNanos, long nanos) {
        return sinceNanos != null && nanoTime.getAsLong() - sinceNanos < nanos;
    }

    private Status statusOf(long lane) {
        return destinations.computeIfAbsent(Lane.endOfDestination(lane), unused -> new Status());
    }
}
