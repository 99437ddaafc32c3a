package io.distlock.lock.engine;

import io.distlock.concurrent.Retainable;
import io.distlock.lock.LockContext;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockLostException;
import io.distlock.lock.LockLostReason;
import io.distlock.lock.LockMode;
import io.distlock.lock.LockRequest;
import io.distlock.lock.LockUpgradeException;
import io.distlock.lock.ReleaseOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The handle of a lock that the calling context holds already, see {@link LockContext}. Its release ends only this handle, unless it
 * {@linkplain #extend extends} the lock.
 * Thread-safe.
 */
final class NestedLock implements LockHandle, Retainable {

    final AbstractLockHandle outermost;
    private final AtomicBoolean released = new AtomicBoolean();
    private final AtomicBoolean isExtending = new AtomicBoolean();

    private volatile @Nullable Caller caller;

    NestedLock(AbstractLockHandle outermost) {
        this.outermost = outermost;
    }

    /** A handle of the requested locks, if the calling context holds all of them. */
    static Optional<LockHandle> enter(EngineServices services, LockRequest request) {
        if (!request.asksForSeveral()) {
            return enter(services, request.key(), request.mode());
        }
        List<LockHandle> entered = enter(services, request.keys(), request.mode());
        return entered.size() == request.keys().size()
                ? Optional.of(new JointLock(services, entered))
                : Optional.empty();
    }

    /**
     * A nested handle of a lock that the calling context holds; empty if it does not hold it.
     *
     * @throws LockLostException if it has lost it
     * @throws LockUpgradeException if it holds it to read only, and that is not enough
     */
    private static Optional<LockHandle> enter(EngineServices services, LockKey key, LockMode mode) {
        boolean reads = false;
        for (LockHandle handle : LockContext.current().handles(key)) {
            AbstractLockHandle outermost = outermost(handle, key);
            if (outermost == null || outermost.services() != services) {
                continue;
            }
            if (outermost.isValid() && outermost.mode() == LockMode.READ && mode != LockMode.READ) {
                reads = true;
            } else if (outermost.isValid()) {
                return Optional.of(new NestedLock(outermost));
            } else if (outermost.isLost()) {
                LockLostReason reason = LockLostReason.of(outermost);
                throw new LockLostException(
                        "The calling context has lost %s and cannot reacquire it reentrantly (%s)"
                                .formatted(outermost, reason.description()),
                        reason,
                        null);
            }
        }
        if (reads) {
            throw new LockUpgradeException(
                    ("The calling context holds lock '%s' for READ and cannot upgrade it to %s; acquire it for writing from the start."
                                    + " A transaction keeps the lock of a method that has returned")
                            .formatted(key, mode));
        }
        return Optional.empty();
    }

    /** Nested handles of those of these locks that the calling context holds. */
    static List<LockHandle> enter(EngineServices services, List<LockKey> keys, LockMode mode) {
        return keys.stream()
                .map(key -> enter(services, key, mode))
                .flatMap(Optional::stream)
                .toList();
    }

    private static @Nullable AbstractLockHandle outermost(LockHandle handle, LockKey key) {
        if (handle instanceof JointLock joint) {
            return joint.part(key).map(part -> outermost(part, key)).orElse(null);
        }
        AbstractLockHandle outermost = handle instanceof NestedLock nested
                ? nested.outermost
                : handle instanceof AbstractLockHandle own ? own : null;
        return outermost != null && outermost.key().equals(key) ? outermost : null;
    }

    @Override
    public void setCaller(@Nullable Caller caller) {
        this.caller = caller;
    }

    @Override
    public @Nullable Caller caller() {
        return caller;
    }

    @Override
    public LockKey key() {
        return outermost.key();
    }

    @Override
    public LockMode mode() {
        return outermost.mode();
    }

    @Override
    public long fencingToken() {
        return outermost.fencingToken();
    }

    @Override
    public Duration remainingLease() {
        return released.get() ? Duration.ZERO : outermost.remainingLease();
    }

    @Override
    public boolean isValid() {
        return !released.get() && outermost.isValid();
    }

    @Override
    public void requireValid() {
        if (released.get()) {
            throw new IllegalStateException("Nested handle of %s was released".formatted(outermost));
        }
        outermost.requireValid();
    }

    @Override
    public void onLost(Consumer<LockHandle> listener) {
        outermost.onLost(handle -> {
            if (!released.get()) {
                listener.accept(this);
            }
        });
    }

    @Override
    public ReleaseOutcome release() {
        ReleaseOutcome outcome = leave();
        return endsLock() ? outermost.release() : outcome;
    }

    @Override
    public CompletionStage<ReleaseOutcome> releaseAsync() {
        ReleaseOutcome outcome = leave();
        return endsLock() ? outermost.releaseAsync() : CompletableFuture.completedFuture(outcome);
    }

    @Override
    public void close() {
        leave();
        if (endsLock()) {
            outermost.close();
        }
    }

    /** Keeps the lock until this handle is released too. If that is too late, this handle becomes invalid. */
    void extend() {
        if (outermost.extend()) {
            isExtending.set(true);
        } else {
            released.set(true);
        }
    }

    private ReleaseOutcome leave() {
        boolean valid = outermost.isValid();
        return released.compareAndSet(false, true) && valid ? ReleaseOutcome.RELEASED : ReleaseOutcome.NOT_HELD;
    }

    private boolean endsLock() {
        return isExtending.getAndSet(false) && outermost.endExtension();
    }
}
