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
 * message fails and none was delivered in the preceding retry interval, and unreachable if the broker has not rejected that message.
 * Confined to the relay's thread.
 */
final class DestinationHealth {

    private static final int FAILED_LANES_MAX = 10_000;

    private final LongSupplier nanoTime;
    private final long retryIntervalNanos;
    private final long backoffMaxNanos;

    /** Long enough for another instance to retry every message. */
    private final long memoryNanos;

    private final Map<Long, Status> destinations = new HashMap<>();

    private static final class Status {

        /** The lanes that have failed after the recovery, and therefore keep their backoff. */
        private final Set<Long> failedLanes = new HashSet<>();

        private long usedNanos;
        private boolean isDown;
        private @Nullable Long deliveredNanos;
        private @Nullable Long unreachableNanos;
        private @Nullable Long recoveredNanos;
    }

    DestinationHealth(Duration retryInterval, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.retryIntervalNanos = retryInterval.toNanos();
        this.backoffMaxNanos =
                MessageSource.backoff(retryInterval, Integer.MAX_VALUE).toNanos();
        this.memoryNanos = 2 * backoffMaxNanos;
    }

    void record(long lane, Delivery.Result result) {
        if (result.delivered() > 0) {
            delivered(statusOf(lane));
        }
        if (result.error() != null) {
            failed(statusOf(lane), lane, result.isRejected());
        }
    }

    /** Destinations can be generated, as reply queues are. */
    void forgetIdle() {
        destinations.values().removeIf(status -> !isWithin(status.usedNanos, memoryNanos));
    }

    /** Whether a lane's backoff dates from an outage that has ended, so that it need not be awaited. */
    boolean hasRecovered(long lane) {
        Status status = destinations.get(Lane.endOfDestination(lane));
        return status != null && isWithin(status.recoveredNanos, backoffMaxNanos) && !status.failedLanes.contains(lane);
    }

    boolean isUnreachable(long lane) {
        Status status = destinations.get(Lane.endOfDestination(lane));
        return status != null && isWithin(status.unreachableNanos, memoryNanos);
    }

    boolean isAnyUnreachable() {
        return destinations.values().stream().anyMatch(status -> isWithin(status.unreachableNanos, memoryNanos));
    }

    /** The first delivery counts as a recovery too, because another process may have seen an outage. */
    private static void delivered(Status status) {
        if (status.deliveredNanos == null || status.isDown) {
            status.recoveredNanos = status.usedNanos;
            status.failedLanes.clear();
        }
        status.deliveredNanos = status.usedNanos;
        status.isDown = false;
        status.unreachableNanos = null;
    }

    private void failed(Status status, long lane, boolean isRejected) {
        if (!isWithin(status.deliveredNanos, retryIntervalNanos)) {
            status.isDown = true;
            status.unreachableNanos = isRejected ? null : status.usedNanos;
            status.recoveredNanos = null;
        } else if (status.failedLanes.size() < FAILED_LANES_MAX) {
            status.failedLanes.add(lane);
        } else {
            status.recoveredNanos = null;
        }
    }

    private boolean isWithin(@Nullable Long sinceNanos, long nanos) {
        return sinceNanos != null && nanoTime.getAsLong() - sinceNanos < nanos;
    }

    private Status statusOf(long lane) {
        Status status = destinations.computeIfAbsent(Lane.endOfDestination(lane), unused -> new Status());
        status.usedNanos = nanoTime.getAsLong();
        return status;
    }
}
