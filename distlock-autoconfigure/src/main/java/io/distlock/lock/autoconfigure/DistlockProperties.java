package io.distlock.lock.autoconfigure;

import io.distlock.lock.LockMode;
import io.distlock.lock.LockRequest;
import io.distlock.lock.OnBusy;
import io.distlock.lock.OnLost;
import io.distlock.lock.ReleaseTime;
import io.distlock.lock.VersionOptions;
import io.distlock.lock.engine.ReleaseMode;
import io.distlock.lock.interceptor.operation.LockSettings;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings of distributed locks. Immutable.
 *
 * @param enabled Whether to enable distributed locks.
 * @param store Default store type or LockStore bean name. If unset: JDBC with the JDBC starter, ZooKeeper with a
 *     connect string or CuratorFramework bean, otherwise Redis.
 * @param waitTime Default maximum time to wait for a lock.
 * @param leaseTime Default lease, after which a crashed holder's lock expires.
 * @param releaseMode Whether closing a lock waits for the store.
 * @param keyPrefix Prefix that separates applications sharing a store.
 * @param maxWaiters Maximum number of waiting calls per process. Further calls are rejected.
 * @param failFast Whether to fail startup if a store is unreachable.
 * @param advisorOrder Order of the advice for annotated methods.
 * @param locks Per-lock settings, which override annotations and requests.
 * @param redis Settings of the Redis store.
 */
@ConfigurationProperties("distlock")
public record DistlockProperties(
        @DefaultValue("true") boolean enabled,
        @Nullable String store,
        @DefaultValue("5s") Duration waitTime,
        @DefaultValue("30s") Duration leaseTime,
        @DefaultValue("sync") ReleaseMode releaseMode,
        @DefaultValue("distlock") String keyPrefix,
        @DefaultValue("10000") int maxWaiters,
        @DefaultValue("false") boolean failFast,
        @DefaultValue("" + DistlockProperties.DEFAULT_ADVISOR_ORDER) int advisorOrder,
        @DefaultValue Map<String, Lock> locks,
        @DefaultValue Redis redis) {

    /** After security and asynchronous execution, before transactions. */
    public static final int DEFAULT_ADVISOR_ORDER = Integer.MAX_VALUE - 100;

    public DistlockProperties {
        LockRequest.of("any").withWaitTime(waitTime).withLeaseTime(leaseTime); // checks the ranges
        if (!keyPrefix.matches("[A-Za-z0-9._-]{1,64}")) {
            throw new IllegalArgumentException(
                    "distlock.key-prefix '%s' must match [A-Za-z0-9._-]{1,64}".formatted(keyPrefix));
        }
        if (maxWaiters < 1) {
            throw new IllegalArgumentException("distlock.max-waiters is %d, must be at least 1".formatted(maxWaiters));
        }
        locks = byLockName(locks);
        for (Map.Entry<String, Lock> lock : locks.entrySet()) {
            lock.getValue().check(lock.getKey());
        }
    }

    /** As the locks are called, however the sections are written: names of locks have neither capitals nor underscores. */
    private static Map<String, Lock> byLockName(Map<String, Lock> sections) {
        Map<String, Lock> named = new HashMap<>(sections);
        for (String section : sections.keySet()) {
            String name = section.toLowerCase(Locale.ROOT).replace('_', '-');
            if (!name.equals(section)) {
                named.putIfAbsent(name, named.remove(section));
            }
        }
        return Map.copyOf(named);
    }

    /**
     * Settings of one lock name, {@link LockSettings#NONE} if nothing is set for it. An environment variable may leave the dashes of a name
     * out, so a section without them counts where there is none with them.
     */
    public LockSettings settings(String lockName) {
        Lock lock = section(lockName);
        return lock == null ? LockSettings.NONE : lock.settings();
    }

    /** How many replicas must confirm a grant of this lock, where it is on Redis: {@code none}, a number, or {@code majority}. */
    public String waitForReplicas(String lockName) {
        Lock lock = section(lockName);
        return lock == null || lock.waitForReplicas() == null ? redis.waitForReplicas() : lock.waitForReplicas();
    }

    private @Nullable Lock section(String lockName) {
        Lock lock = locks.get(lockName);
        return lock == null && lockName.indexOf('-') >= 0 ? locks.get(lockName.replace("-", "")) : lock;
    }

    private static void requireReplicas(String property, String value) {
        if (!value.matches("connected|none|majority|[1-9][0-9]?")) {
            throw new IllegalArgumentException(
                    "%s is '%s', must be connected, none, majority or 1 to 99".formatted(property, value));
        }
    }

    /**
     * Settings of one lock name.
     *
     * @param store Store of this lock.
     * @param mode How the resource is shared.
     * @param waitTime Budget of a call for the whole wait; 0s tries once.
     * @param leaseTime Time after which the lock of a dead holder is free.
     * @param minHoldTime Time that the lock stays taken at least, also when released earlier.
     * @param maxHoldTime Time after which the holder loses the lock and its process releases it.
     * @param keepIdle Time that a process keeps the lock for its next call, unless another process wants it.
     * @param onBusy What happens to a call that does not get the lock.
     * @param fallbackMethod Method that is called instead when the lock is busy.
     * @param onLost What happens to a call whose lock is lost on the way.
     * @param release When the lock is released.
     * @param maxAttempts How often a call under an optimistic lock is tried.
     * @param backoff Bound of the first random pause between these attempts.
     * @param waitForReplicas Replicas that must confirm a grant on Redis: connected, none, a number, or majority.
     */
    public record Lock(
            @Nullable String store,
            @Nullable LockMode mode,
            @Nullable Duration waitTime,
            @Nullable Duration leaseTime,
            @Nullable Duration minHoldTime,
            @Nullable Duration maxHoldTime,
            @Nullable Duration keepIdle,
            @Nullable OnBusy onBusy,
            @Nullable String fallbackMethod,
            @Nullable OnLost onLost,
            @Nullable ReleaseTime release,
            @Nullable Integer maxAttempts,
            @Nullable Duration backoff,
            @Nullable String waitForReplicas) {

        LockSettings settings() {
            return new LockSettings(
                    Optional.ofNullable(store),
                    Optional.ofNullable(mode),
                    Optional.ofNullable(waitTime),
                    Optional.ofNullable(leaseTime),
                    Optional.ofNullable(minHoldTime),
                    Optional.ofNullable(maxHoldTime),
                    Optional.ofNullable(keepIdle),
                    Optional.ofNullable(onBusy),
                    Optional.ofNullable(fallbackMethod),
                    Optional.ofNullable(onLost),
                    Optional.ofNullable(release),
                    Optional.ofNullable(maxAttempts),
                    Optional.ofNullable(backoff));
        }

        private static LockRequest request(String name) {
            try {
                return LockRequest.of(name);
            } catch (IllegalArgumentException e) {
                throw new LockConfigurationException(
                        "distlock.locks[%s]: %s".formatted(name, e.getMessage()),
                        "Write the name of the lock as its annotation has it, or remove the section.");
            }
        }

        private static boolean isSet(Optional<Duration> time) {
            return time.filter(set -> !set.isZero()).isPresent();
        }

        private void check(String name) {
            if (waitForReplicas != null) {
                requireReplicas("distlock.locks.%s.wait-for-replicas".formatted(name), waitForReplicas);
            }
            LockSettings settings = settings();
            LockRequest request = request(name);
            if (isSet(settings.keepIdle()) && isSet(settings.minHoldTime())) {
                throw new LockConfigurationException(
                        "distlock.locks.%1$s.keep-idle and distlock.locks.%1$s.min-hold-time exclude each other"
                                .formatted(name),
                        "Remove one: a lock cannot be both retained for reuse by its process and withheld from all callers.");
            }
            new LockRequest(
                    request.keys(),
                    settings.mode().orElse(request.mode()),
                    settings.waitTime(),
                    settings.leaseTime(),
                    settings.minHoldTime(),
                    settings.maxHoldTime(),
                    settings.keepIdle(),
                    Optional.empty());
            VersionOptions optimistic = VersionOptions.defaults();
            optimistic
                    .withMaxAttempts(settings.maxAttempts().orElse(optimistic.maxAttempts()))
                    .withBackoff(settings.backoff().orElse(optimistic.backoff()));
        }
    }

    /**
     * Settings of the Redis store. Its servers are those of a Redis connection factory of the application.
     *
     * @param connectionFactory Name of the Redis connection factory bean to use where there are several.
     * @param waitForReplicas Replicas that must confirm a grant: connected (one, while the master lists one as online), none, a number, or majority.
     * @param replicaTimeout Timeout of one wait for replicas. Keep it well below the command timeout.
     * @param commandTimeout Command timeout, after which the outcome is unknown.
     * @param tokenMargin Additional retention of fencing tokens, to tolerate clock skew.
     * @param batching Whether one script may cover several locks. Disable it behind a proxy that can gain shards.
     */
    public record Redis(
            @Nullable String connectionFactory,
            @DefaultValue("connected") String waitForReplicas,
            @DefaultValue("500ms") Duration replicaTimeout,
            @DefaultValue("2s") Duration commandTimeout,
            @DefaultValue("60s") Duration tokenMargin,
            @DefaultValue("true") boolean batching) {

        public Redis {
            requireReplicas("distlock.redis.wait-for-replicas", waitForReplicas);
        }
    }
}
