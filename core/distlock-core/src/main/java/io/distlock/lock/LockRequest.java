package io.distlock.lock;

import io.distlock.diagnostics.catalog.LockProblem;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Describes the locks that a caller needs, how long it waits for them, and how long it holds them. Immutable.
 *
 * <pre>{@code
 * LockRequest.of("stock", order.sku()).withWaitTime(Duration.ofSeconds(2))
 * LockRequest.keys("stock", order.skus())
 * }</pre>
 *
 * <p>Several locks are acquired together or not at all, and always in the same order, so two requests cannot deadlock. The {@link
 * LockManager} supplies the defaults of empty components.
 *
 * @param keys 1 to 100 locks, which are sorted and freed of duplicates
 * @param mode how the resource is shared
 * @param waitTime limit of the whole wait, up to 24 hours. Zero tries once without queuing. The store has at least 2 seconds for its first
 *     response
 * @param leaseTime how long a crashed holder blocks others, from 100 ms to 24 hours. It is renewed while the lock is held. A lock that
 *     passes between the threads of a process can keep a longer lease. On ZooKeeper, the session timeout applies instead
 * @param minHoldTime time for which the lock stays taken even if it is released earlier, up to 30 days
 * @param maxHoldTime time after which the holder {@linkplain DistributedLock#maxHoldTime() loses the lock}, from 100 ms to 30 days
 * @param keepIdle time for which the process retains a released lock for its next call, unless another process wants it; up to 24 hours.
 *     Zero equals empty, and it cannot be combined with {@code minHoldTime}. A wait time of zero then allows 100 ms for another process to
 *     give up a retained lock. It has no effect on stores without {@link io.distlock.lock.spi.LockCapability#RECALL}
 * @param release see {@link #withRelease}
 */
public record LockRequest(
        List<LockKey> keys,
        LockMode mode,
        Optional<Duration> waitTime,
        Optional<Duration> leaseTime,
        Optional<Duration> minHoldTime,
        Optional<Duration> maxHoldTime,
        Optional<Duration> keepIdle,
        Optional<ReleaseTime> release) {

    /** The default wait time. */
    public static final Duration DEFAULT_WAIT_TIME = Duration.ofSeconds(5);

    /** The default lease time. */
    public static final Duration DEFAULT_LEASE_TIME = Duration.ofSeconds(30);

    /** How many locks one request may ask for. */
    public static final int KEYS_MAX = 100;

    private static final Duration DAY = Duration.ofHours(24);
    private static final Duration HOLD_MAX = Duration.ofDays(30);
    private static final Duration LEASE_MIN = Duration.ofMillis(100);

    public LockRequest {
        keys = keys.size() == 1
                ? List.copyOf(keys)
                : keys.stream()
                        .distinct()
                        .sorted(Comparator.comparing(LockKey::id))
                        .toList();
        if (keys.isEmpty()) {
            throw new IllegalArgumentException("A request for several locks has no keys");
        }
        LockKey key = keys.get(0);
        if (keys.size() > KEYS_MAX) {
            throw new IllegalArgumentException("A request asks for %d locks as '%s', at most %d are allowed"
                    .formatted(keys.size(), key, KEYS_MAX));
        }
        Objects.requireNonNull(mode, "mode");
        Objects.requireNonNull(release, "release");
        requireBetween(key, "waitTime", waitTime, Duration.ZERO, DAY);
        requireBetween(key, "leaseTime", leaseTime, LEASE_MIN, DAY);
        requireBetween(key, "minHoldTime", minHoldTime, Duration.ZERO, HOLD_MAX);
        requireBetween(key, "maxHoldTime", maxHoldTime, LEASE_MIN, HOLD_MAX);
        if (minHoldTime.isPresent()
                && maxHoldTime.isPresent()
                && minHoldTime.get().compareTo(maxHoldTime.get()) > 0) {
            throw new IllegalArgumentException("minHoldTime %s of lock '%s' is longer than its maxHoldTime %s"
                    .formatted(minHoldTime.get(), key, maxHoldTime.get()));
        }
        requireBetween(key, "keepIdle", keepIdle, Duration.ZERO, DAY);
        keepIdle = keepIdle.filter(time -> !time.isZero());
        if (keepIdle.isPresent() && minHoldTime.filter(time -> !time.isZero()).isPresent()) {
            throw new IllegalArgumentException(
                    "Lock '%s' has keepIdle %s and minHoldTime %s: a lock cannot be both retained for reuse by its process and withheld from all callers"
                            .formatted(key, keepIdle.get(), minHoldTime.get()));
        }
    }

    /** An exclusive request for a lock that has a name and no key. */
    public static LockRequest of(String name) {
        return of(LockKey.of(name));
    }

    /**
     * An exclusive request for the lock of one key.
     *
     * @param keyParts see {@link LockKey#of(String, Object...)}
     * @throws IllegalArgumentException if the only part is a collection, which would not lock its elements
     */
    public static LockRequest of(String name, Object... keyParts) {
        if (keyParts.length == 1 && keyParts[0] instanceof Collection) {
            throw new IllegalArgumentException(
                    "LockRequest.of would be one lock '%s' for a whole collection. To lock each element, use LockRequest.keys. For one composite key, pass its parts, as in parts.toArray(). %s"
                            .formatted(name, LockProblem.COLLECTION_KEY.tag()));
        }
        return of(LockKey.of(name, keyParts));
    }

    /** An exclusive request. */
    public static LockRequest of(LockKey key) {
        return keys(List.of(key));
    }

    /**
     * An exclusive request for several locks with one name.
     *
     * @param keys one for each lock, as in {@link DistributedLock#keys()}; see {@link LockKey#of(String, Object...)}
     */
    public static LockRequest keys(String name, Collection<?> keys) {
        return keys(
                keys.stream().map(key -> LockKey.of(name, new Object[] {key})).toList());
    }

    /** Like {@link #keys(String, Collection)}. */
    public static LockRequest keys(String name, Object... keys) {
        return keys(name, Arrays.asList(keys));
    }

    /** An exclusive request for several locks, with any names. */
    public static LockRequest keys(Collection<LockKey> keys) {
        return new LockRequest(
                List.copyOf(keys),
                LockMode.EXCLUSIVE,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /** Returns the first key. */
    public LockKey key() {
        return keys.get(0);
    }

    /** Whether more than one lock is asked for. */
    public boolean asksForSeveral() {
        return keys.size() > 1;
    }

    /** The same request for other locks. */
    public LockRequest withKeys(Collection<LockKey> keys) {
        return new LockRequest(
                List.copyOf(keys), mode, waitTime, leaseTime, minHoldTime, maxHoldTime, keepIdle, release);
    }

    public LockRequest withMode(LockMode mode) {
        return new LockRequest(keys, mode, waitTime, leaseTime, minHoldTime, maxHoldTime, keepIdle, release);
    }

    public LockRequest withWaitTime(Duration waitTime) {
        return new LockRequest(
                keys, mode, Optional.of(waitTime), leaseTime, minHoldTime, maxHoldTime, keepIdle, release);
    }

    public LockRequest withLeaseTime(Duration leaseTime) {
        return new LockRequest(
                keys, mode, waitTime, Optional.of(leaseTime), minHoldTime, maxHoldTime, keepIdle, release);
    }

    public LockRequest withMinHoldTime(Duration minHoldTime) {
        return new LockRequest(
                keys, mode, waitTime, leaseTime, Optional.of(minHoldTime), maxHoldTime, keepIdle, release);
    }

    public LockRequest withMaxHoldTime(Duration maxHoldTime) {
        return new LockRequest(
                keys, mode, waitTime, leaseTime, minHoldTime, Optional.of(maxHoldTime), keepIdle, release);
    }

    public LockRequest withKeepIdle(Duration keepIdle) {
        return new LockRequest(
                keys, mode, waitTime, leaseTime, minHoldTime, maxHoldTime, Optional.of(keepIdle), release);
    }

    /**
     * Chooses when the auto-configured {@link LockManager} releases the lock. Without this, {@code run} and {@code call} wait for the
     * enclosing transaction, and an exclusive handle or thread lock for a writing transaction that it covers. With {@link
     * ReleaseTime#AFTER_TRANSACTION}, any handle waits for the transaction in which it is acquired, or else closed. The property {@code
     * distlock.locks.<name>.release} overrides the argument. Semaphores ignore it.
     *
     * <p>A handle from {@code acquireAsync} waits only if its request names a release time, and only for the transaction that closes it.
     */
    public LockRequest withRelease(ReleaseTime release) {
        return new LockRequest(
                keys, mode, waitTime, leaseTime, minHoldTime, maxHoldTime, keepIdle, Optional.of(release));
    }

    private static void requireBetween(LockKey key, String what, Optional<Duration> value, Duration min, Duration max) {
        if (value.isPresent() && (value.get().compareTo(min) < 0 || value.get().compareTo(max) > 0)) {
            throw new IllegalArgumentException(
                    "%s of lock '%s' is %s, must be between %s and %s".formatted(what, key, value.get(), min, max));
        }
    }

    /**
     * Whether a wait time stands for an unlimited wait, as that of {@code Lock.lock()} does. Internal.
     *
     * @hidden
     */
    public static boolean isUnlimited(Duration waitTime) {
        return waitTime.toDays() > 0;
    }
}
