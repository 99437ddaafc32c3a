package io.distlock.lock.engine;

import io.distlock.lock.LockHandle;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockLostException;
import io.distlock.lock.LockLostReason;
import io.distlock.lock.LockMode;
import io.distlock.lock.LockRequest;
import io.distlock.lock.ReleaseOutcome;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/**
 * The handle of a call that holds a lock alone, or that holds the grant which readers share. Several handles use one {@link RemoteGrant},
 * one after another. Thread-safe: the status is written under the monitor of the queue and read without.
 */
final class HeldLock extends AbstractLockHandle {

    enum Status {
        HELD,
        RELEASED,
        LOST
    }

    private static final Loss UNKNOWN_LOSS = new Loss(LockLostReason.UNKNOWN);

    private final RemoteGrant grant;
    private final Waiter waiter;
    private final long token;
    private final long sinceNanos;
    private final Queue<Consumer<LockHandle>> lostListeners = new ConcurrentLinkedQueue<>();
    private volatile Status status = Status.HELD;
    private volatile boolean skipsMinHold;
    private volatile Loss loss = UNKNOWN_LOSS; // set before the status says that there is one
    private volatile long lostNanos; // likewise

    HeldLock(EngineServices services, RemoteGrant grant, Waiter waiter, long token) {
        super(services);
        this.grant = grant;
        this.waiter = waiter;
        this.token = token;
        this.sinceNanos = services.now();
    }

    @Override
    public LockKey key() {
        return grant.queue().key();
    }

    @Override
    LockRequest request() {
        return waiter.request();
    }

    @Override
    public LockMode mode() {
        return waiter.request().mode();
    }

    @Override
    public long fencingToken() {
        return token;
    }

    @Override
    public Duration remainingLease() {
        return status == Status.HELD
                ? Duration.ofNanos(grant.remainingNanos(services().now()))
                : Duration.ZERO;
    }

    @Override
    public boolean isValid() {
        if (status != Status.HELD) {
            return false;
        }
        if (grant.expired(services().now())) {
            grant.queue().onExpired(grant); // sets the status, unless a renewal came just in time
        }
        return status == Status.HELD;
    }

    @Override
    public void requireValid() {
        if (isValid()) {
            return;
        }
        if (status == Status.RELEASED) {
            throw new IllegalStateException("Lock '%s' with token %d was released".formatted(key(), token));
        }
        throw lostException("while it was held; another process may hold it now");
    }

    /** Says why it was lost. */
    LockLostException lostException(String when) {
        return loss.exception("Lock '%s' with token %d was lost %s".formatted(key(), token, when));
    }

    @Override
    public void onLost(Consumer<LockHandle> listener) {
        lostListeners.add(listener);
        if (!isValid() && status == Status.LOST) {
            tellLost();
        }
    }

    @Override
    public CompletableFuture<ReleaseOutcome> releaseAsync() {
        return unlessExtended(() -> end(true));
    }

    /** Releases the lock; {@code keeps} is whether the minimum hold time and the idle time apply. */
    CompletableFuture<ReleaseOutcome> end(boolean keeps) {
        if (status == Status.HELD) {
            logReleased();
        }
        return grant.queue().release(this, keeps, services().store()::release).toCompletableFuture();
    }

    /** Runs each listener once, wherever it was added. */
    void tellLost() {
        for (Consumer<LockHandle> listener; (listener = lostListeners.poll()) != null; ) {
            Consumer<LockHandle> next = listener;
            services().tellLost(() -> next.accept(this));
        }
    }

    void skipMinHold() {
        skipsMinHold = true;
    }

    Optional<Duration> minHoldTime() {
        return skipsMinHold ? Optional.empty() : waiter.request().minHoldTime();
    }

    void released() {
        status = Status.RELEASED;
    }

    void lost(Loss how) {
        loss = how;
        lostNanos = services().now();
        status = Status.LOST;
        services().losses().incrementAndGet();
    }

    boolean isLostForALease() {
        return isLost() && services().now() - lostNanos >= grant.lease().toNanos();
    }

    Status status() {
        return status;
    }

    @Override
    boolean isLost() {
        return status == Status.LOST;
    }

    @Override
    String title() {
        return "lock '%s' with token %d".formatted(key(), token);
    }

    RemoteGrant grant() {
        return grant;
    }

    Waiter waiter() {
        return waiter;
    }

    Duration heldFor() {
        return Duration.ofNanos(services().now() - sinceNanos);
    }

    long sinceNanos() {
        return sinceNanos;
    }

    LocalLock.Holder describe() {
        return services().describe(this, waiter, heldFor());
    }

    @Override
    public String toString() {
        return title() + ", " + status;
    }
}
