package io.distlock.lock.shedlock;

import io.distlock.concurrent.ApplicationLoader;
import io.distlock.diagnostics.Detail;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.LockProblem;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import io.distlock.lock.LockStoreException;
import io.distlock.lock.engine.HoldLimit;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

/**
 * A ShedLock provider that uses a {@link LockManager}. The job {@code reports} has the lock {@code shedlock:reports}.
 *
 * <ul>
 *   <li>A job is skipped if another process holds its lock.
 *   <li>The lock is released after {@code lockAtMostFor}, even if the job is still running.
 *   <li>By default, the lease is at most 30 s. Another process can take over that soon after a crash, but also after a longer outage of the
 *       store, while the job still runs. {@link #withFullLease()} prevents both.
 *   <li>The lock stays taken for {@code lockAtLeastFor}, up to 24 hours. That time outlasts the process, except on ZooKeeper and after an
 *       extension.
 *   <li>A lost lock cannot be extended, and unlocking it has no effect.
 * </ul>
 *
 * <pre>{@code
 * LockProvider provider = DistlockLockProvider.create(lockManager);
 * }</pre>
 *
 * <p>Thread-safe. {@link #lock} throws {@link LockStoreException} if the store does not answer.
 */
public final class DistlockLockProvider implements ExtensibleLockProvider {

    private static final String LOCK_NAME = "shedlock";
    private static final Duration AT_LEAST_MAX = Duration.ofHours(24);
    private static final Duration LEASE_MAX = Duration.ofHours(24);
    private static final Duration LEASE_MIN = Duration.ofMillis(100);

    private final LockManager locks;
    private volatile Problems problems = Problems.withDefaults();
    private final Function<Duration, CompletableFuture<Void>> timer;

    private final boolean hasFullLease;

    private DistlockLockProvider(
            LockManager locks, Function<Duration, CompletableFuture<Void>> timer, boolean hasFullLease) {
        this.hasFullLease = hasFullLease;
        this.locks = locks;
        this.timer = timer;
    }

    /** A provider on a manager, timed by the JDK. */
    public static DistlockLockProvider create(LockManager locks) {
        ApplicationLoader loader = ApplicationLoader.current();
        return create(locks, delay -> loader.completeOnTimeout(new CompletableFuture<>(), delay));
    }

    /**
     * A provider on a manager.
     *
     * @param timer a future that is completed after the given time, unless it was cancelled
     */
    static DistlockLockProvider create(LockManager locks, Function<Duration, CompletableFuture<Void>> timer) {
        return new DistlockLockProvider(locks, timer, false);
    }

    /**
     * Returns a provider that uses {@code lockAtMostFor} as the lease, up to 24 hours, as ShedLock's own providers do. An outage of the store
     * then starts no second job. In return, a crashed process blocks its job for up to that time after the crash. On ZooKeeper, locks still
     * end with the session, and {@code LockExtender} never lengthens the lease. Both cases log a warning.
     */
    public DistlockLockProvider withFullLease() {
        DistlockLockProvider full = new DistlockLockProvider(locks, timer, true);
        full.reportTo(problems);
        return full;
    }

    /**
     * Replaces the default actions of problems with those of an application. Internal.
     *
     * @hidden
     */
    public void reportTo(Problems application) {
        problems = application;
    }

    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        Duration atLeast = configuration.getLockAtLeastFor();
        boolean tooLong = atLeast.compareTo(AT_LEAST_MAX) > 0;
        LockRequest request = LockRequest.of(LOCK_NAME, configuration.getName())
                .withWaitTime(Duration.ZERO)
                .withLeaseTime(lease(configuration.getLockAtMostFor()))
                .withMinHoldTime(tooLong ? AT_LEAST_MAX : atLeast);
        Optional<LockHandle> acquired = locks.tryAcquire(request);
        if (tooLong && acquired.isPresent()) {
            problems.report(LockProblem.SHEDLOCK_HOLD_LIMIT, request.key(), AT_LEAST_MAX, atLeast);
        }
        acquired.ifPresent(handle -> checkLease(handle, configuration));
        return acquired.map(handle ->
                new ProvidedLock(handle, configuration, timer, Duration.ZERO, longer -> checkLease(handle, longer)));
    }

    private void checkLease(LockHandle handle, LockConfiguration configuration) {
        if (hasFullLease) {
            Duration wanted = lease(configuration.getLockAtMostFor());
            HoldLimit.grantedLease(handle)
                    .filter(granted -> granted.toMillis() < wanted.toMillis())
                    .ifPresent(granted -> problems.report(
                            LockProblem.SHEDLOCK_SHORT_LEASE, handle.key(), granted, new Detail(wanted)));
        }
    }

    /** Renewed while the job runs, so it may be much shorter than what the job is allowed to take. */
    private Duration lease(Duration atMost) {
        Duration limit = hasFullLease ? LEASE_MAX : LockRequest.DEFAULT_LEASE_TIME;
        Duration lease = atMost.compareTo(limit) > 0 ? limit : atMost;
        return lease.compareTo(LEASE_MIN) < 0 ? LEASE_MIN : lease;
    }
}
