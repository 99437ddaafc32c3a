package io.distlock.lock.engine;

import io.distlock.lock.LockLostReason;
import io.distlock.lock.LockStoreException;
import io.distlock.lock.spi.AcquireResult;
import io.distlock.lock.spi.Owner;
import io.distlock.lock.spi.Renewal;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import org.jspecify.annotations.Nullable;

/**
 * A lock that the store has granted to this process: its owner token, its block of fencing tokens and its lease by our own
 * clock, see {@link LeaseRules}. Calls of this process hold it one after the other, a batch of them at a time while other processes wait.
 *
 * <p>All requests for one grant ask for the same lease. The store's lease then never becomes shorter, whatever order the requests
 * arrive in, and every answer proves a deadline by itself.
 *
 * <p>Written under the monitor of its queue, except for the state of renewals, which the {@link LeaseRenewer} writes too: at worst one
 * renewal is sent more. Fields are volatile where handles and the renewer read them without the monitor.
 */
final class RemoteGrant {

    /** How many tokens are reserved at the most for a lock that is kept between calls. */
    private static final int KEPT_TOKENS_MAX = 1024;

    private final KeyQueue queue;
    private final LeaseRules rules;
    private final HandOver bounds;
    private final Owner owner;

    /** What every request for this grant asks for, and what the store gives instead or as well. */
    private final Duration asked;

    private volatile Duration lease;

    private long nextToken;
    private long lastToken;
    private long storeEndNanos;
    private long confirmedNanos = Long.MIN_VALUE;
    private final boolean attemptMayArrive;
    private boolean refillMayArrive;

    /** Whether other processes wait; then this batch is bounded. */
    private boolean contended;

    private long batchStartNanos;
    private int waitersAtStart;
    private int servedInBatch;

    private volatile boolean renewalInFlight;
    private volatile boolean renewalEverFailed;

    /** What the store said to the latest renewal, unless it has renewed the lease. */
    private volatile @Nullable LockStoreException renewalFailure;

    private volatile int renewalBatchMax = Integer.MAX_VALUE;
    private volatile long renewalSentNanos = Long.MIN_VALUE;
    private volatile long deadlineNanos;
    private volatile long renewAtNanos;

    /** When the holder's maximum hold time ends the grant. The engine then releases it, so the store's lease need not be shortened. */
    private volatile long holdUntilNanos = LeaseRules.NEVER;

    private final Set<Object> pendingCommits = new CopyOnWriteArraySet<>(); // they suspend that limit
    private long holdLeftNanos;

    /** Until when this process keeps the lock although nobody here holds it; never while somebody does. */
    private volatile long keptUntilNanos = LeaseRules.NEVER;

    RemoteGrant(
            KeyQueue queue,
            EngineServices services,
            StoreAcquirer.Acquisition acquisition,
            AcquireResult.Granted granted) {
        this.queue = queue;
        this.rules = services.rules();
        this.bounds = services.options().handOver();
        this.owner = acquisition.owner();
        this.asked = acquisition.lease();
        this.lease = granted.lease();
        this.storeEndNanos = acquisition.storeEndNanos();
        this.attemptMayArrive = acquisition.everFailed();
        this.nextToken = granted.firstToken();
        this.lastToken = granted.lastToken();
    }

    /** The store has confirmed the lease; nothing if it has confirmed a later request before. */
    void extend(long sentNanos, long answeredNanos) {
        storeEndNanos = Math.max(storeEndNanos, rules.storeEnd(lease, sentNanos));
        if (sentNanos < confirmedNanos) {
            return;
        }
        confirmedNanos = sentNanos;
        renewalFailure = null;
        renewalBatchMax = Integer.MAX_VALUE;
        deadlineNanos = rules.deadline(lease, sentNanos, answeredNanos);
        renewAtNanos = rules.renewAt(lease, sentNanos, answeredNanos);
    }

    void refillSent(long sentNanos) {
        refillMayArrive = true;
        storeEndNanos = Math.max(storeEndNanos, rules.storeEnd(lease, sentNanos));
    }

    /** Takes over the next block of tokens; false if the store has lost the last one and they would not grow. */
    boolean reserve(AcquireResult.Granted granted) {
        refillMayArrive = false;
        if (granted.firstToken() <= lastToken) {
            return false;
        }
        nextToken = granted.firstToken();
        lastToken = granted.lastToken();
        lease = granted.lease();
        return true;
    }

    /** The token of the next call that holds the lock. */
    long takeToken() {
        servedInBatch++;
        return nextToken++;
    }

    /** Whether the lease is as long as somebody wants it, or asking for a longer one would change nothing. */
    boolean offers(Duration wanted) {
        return leaseIsTheStores() || wanted.compareTo(lease) <= 0;
    }

    private boolean leaseIsTheStores() {
        return !lease.equals(asked);
    }

    /**
     * Whether a request whose answer never came may undo a release that the store has answered: an acquire takes the lock
     * again, and a renewal extends a grant that is kept for a while.
     */
    boolean outlivesRelease(Duration keepFor) {
        boolean renewalMayArrive = renewalInFlight || renewalEverFailed;
        return attemptMayArrive || refillMayArrive || renewalMayArrive && !keepFor.isZero();
    }

    /** Whether the next holder finds a token and enough of the lease it wants. */
    boolean mayHandOver(Duration wanted, long now) {
        return nextToken <= lastToken && hasLeaseFor(wanted, now);
    }

    boolean hasLeaseFor(Duration wanted, long now) {
        Duration obtainable = leaseIsTheStores() && wanted.compareTo(lease) > 0 ? lease : wanted;
        return rules.mayHandOver(lease, deadlineNanos, obtainable, now);
    }

    /**
     * The store has granted the lock: a batch begins. It serves at least as many calls as waited at its beginning (within
     * {@link HandOver#timeMax()}), so that a thread among many in one process is served as often as one that is alone in another.
     */
    void beginBatch(boolean contended, long now, int waiters) {
        this.contended = contended;
        batchStartNanos = now;
        waitersAtStart = waiters;
        servedInBatch = 0;
    }

    /** Other processes wait, as of now; a bounded batch goes on. */
    void contended(long now, int waiters) {
        if (!contended) {
            beginBatch(true, now, waiters);
        }
    }

    /** The store has granted the lock again; a bounded batch goes on while others wait. */
    void refilled(boolean contended, long now, int waiters) {
        if (contended) {
            contended(now, waiters);
        } else {
            beginBatch(false, now, waiters);
        }
    }

    boolean isContended() {
        return contended;
    }

    /** Nobody here holds the lock, which stays here for the next call. */
    void keepUntil(long untilNanos) {
        keptUntilNanos = untilNanos;
    }

    void endKeeping() {
        keptUntilNanos = LeaseRules.NEVER;
    }

    boolean isKept() {
        return keptUntilNanos != LeaseRules.NEVER;
    }

    boolean isKeptLongEnough(long now) {
        return now >= keptUntilNanos;
    }

    /**
     * How many tokens to reserve with the grant that follows this one. Who has used up a block alone gets one that lasts longer, of at most one
     * token for each microsecond that the block has served, since tokens must not run ahead of the store's clock.
     */
    int nextTokens(long now) {
        if (contended || nextToken <= lastToken) {
            return bounds.grantsMax();
        }
        long micros = (now - batchStartNanos) / 1000;
        return (int) Math.max(bounds.grantsMax(), Math.min(micros, KEPT_TOKENS_MAX));
    }

    /** Whether the lock has to go to another process that waits. */
    boolean hasServedEnough(long now) {
        if (!contended) {
            return false;
        }
        long elapsed = now - batchStartNanos;
        return servedInBatch >= bounds.grantsMax()
                || elapsed >= bounds.timeMax().toNanos()
                || elapsed >= bounds.quantum().toNanos() && servedInBatch >= waitersAtStart;
    }

    boolean expired(long now) {
        return rules.isOver(endNanos(), now);
    }

    private long endNanos() {
        return pendingCommits.isEmpty() ? earliestEndNanos() : deadlineNanos;
    }

    /** It does not expire earlier for its present holder, whatever happens to renewals and pending commits. */
    long earliestEndNanos() {
        return Math.min(deadlineNanos, holdUntilNanos);
    }

    boolean hasHoldLimit() {
        return holdUntilNanos != LeaseRules.NEVER;
    }

    /** Why the grant expired. */
    Loss expiry() {
        LockStoreException failure = renewalFailure;
        if (pendingCommits.isEmpty() && holdUntilNanos <= deadlineNanos) {
            return new Loss(LockLostReason.MAX_HOLD_TIME);
        }
        return failure != null || renewalInFlight
                ? new Loss(LockLostReason.RENEWAL_FAILED, failure)
                : new Loss(LockLostReason.PROCESS_STALLED);
    }

    /** Whether the store has renewed the lease, or granted it, since a renewal failed. */
    boolean isConfirmed() {
        return renewalFailure == null;
    }

    long remainingNanos(long now) {
        return Math.max(0, endNanos() - now);
    }

    long storeEndNanos() {
        return renewalSentNanos == Long.MIN_VALUE
                ? storeEndNanos
                : Math.max(storeEndNanos, rules.storeEnd(lease, renewalSentNanos));
    }

    boolean isRenewing() {
        return renewalInFlight;
    }

    boolean renewalDue(long now) {
        return renewAtNanos - rules.renewalWindow(lease) <= now;
    }

    /** With how many others it may be renewed in one request, itself included. */
    int renewalBatchMax() {
        return renewalBatchMax;
    }

    /** When the renewer has to look at this grant again. */
    long wakeNanos() {
        return Math.min(Math.min(renewAtNanos, endNanos()), keptUntilNanos);
    }

    void renewalSent(long sentNanos) {
        renewAtNanos = LeaseRules.NEVER;
        renewalSentNanos = sentNanos;
        renewalInFlight = true;
    }

    void renewalAnswered() {
        renewalInFlight = false;
    }

    void renewalFailed(long now, LockStoreException failure, int together) {
        renewalInFlight = false;
        renewalFailure = failure;
        renewalBatchMax = rules.renewalBatchAfterFailure(together);
        renewalEverFailed = true;
        renewAtNanos = now + rules.renewalRetry(lease, deadlineNanos - now);
    }

    void holdUntil(long untilNanos) {
        holdUntilNanos = untilNanos;
        pendingCommits.clear();
    }

    /** If the limit passes during a commit, the holder keeps the time that it had left, so that it can still return. */
    void setPending(Object commit, boolean isPending, long now) {
        if (isPending) {
            holdLeftNanos = pendingCommits.isEmpty() ? holdUntilNanos - now : holdLeftNanos;
            pendingCommits.add(commit);
        } else if (pendingCommits.equals(Set.of(commit)) && now >= holdUntilNanos) {
            holdUntil(now + holdLeftNanos);
        } else {
            pendingCommits.remove(commit);
        }
    }

    Duration lease() {
        return lease;
    }

    Duration asked() {
        return asked;
    }

    Renewal renewal() {
        return new Renewal(queue.key(), owner, asked);
    }

    KeyQueue queue() {
        return queue;
    }

    Owner owner() {
        return owner;
    }
}
