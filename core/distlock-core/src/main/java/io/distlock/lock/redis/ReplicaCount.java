package io.distlock.lock.redis;

import io.distlock.lock.LockStoreException;
import io.distlock.lock.redis.RedisConnections.NodeConnection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Finds how many replicas have to acknowledge a write. For a majority it remembers the largest number of replicas that any master has had,
 * and asks again every ten seconds. Thread-safe.
 */
final class ReplicaCount {

    private static final long REFRESH_NANOS = Duration.ofSeconds(10).toNanos();
    private static final int UNKNOWN = -1;

    private final ReplicaPolicy policy;
    private final LongSupplier nanoTime;
    private final AtomicInteger largest = new AtomicInteger(UNKNOWN);
    private final AtomicLong refreshedAt = new AtomicLong();

    ReplicaCount(ReplicaPolicy policy, LongSupplier nanoTime) {
        this.policy = policy;
        this.nanoTime = nanoTime;
    }

    CompletionStage<Integer> needed(RedisCalls.Call<?> call, NodeConnection master) {
        if (policy instanceof ReplicaPolicy.AtLeast atLeast) {
            return CompletableFuture.completedFuture(atLeast.replicas());
        }
        long now = nanoTime.getAsLong();
        long before = refreshedAt.get();
        boolean unknown = largest.get() == UNKNOWN;
        if (unknown || now - before >= REFRESH_NANOS && refreshedAt.compareAndSet(before, now)) {
            call.requireTime();
            CompletionStage<Integer> asked = call.track(
                            master, master.commands().role())
                    .thenApply(role -> {
                        refreshedAt.set(now);
                        return largest.accumulateAndGet(replicasIn(role), Math::max);
                    });
            if (unknown) {
                return asked.thenApply(ReplicaCount::atLeastOne);
            }
        }
        return CompletableFuture.completedFuture(atLeastOne(largest.get()));
    }

    /** A master that lists no replica may have been replaced by the one that it had, so alone it is never the majority. */
    private static int atLeastOne(int replicas) {
        return Math.max(1, majorityBesideMaster(replicas));
    }

    /** Of n replicas and a master, so many replicas that they and the master are more than half. */
    static int majorityBesideMaster(int replicas) {
        return (replicas + 1) / 2;
    }

    /** A master answers its role, its offset, which some servers leave out, and the list of its replicas. */
    static int replicasIn(List<Object> role) {
        Object kind = role.isEmpty() ? "" : role.get(0);
        if ("master".equals(kind) && role.get(role.size() - 1) instanceof List<?> replicas) {
            return replicas.size();
        }
        if ("slave".equals(kind) || "replica".equals(kind)) {
            return 0; // it will refuse to write
        }
        throw new LockStoreException(
                "The server does not report its replicas: wait for a fixed number of them instead of a majority. ROLE returned "
                        + role);
    }
}
