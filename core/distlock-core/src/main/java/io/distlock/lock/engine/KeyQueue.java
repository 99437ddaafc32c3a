package io.distlock.lock.engine;

import io.distlock.concurrent.Stages;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockListener;
import io.distlock.lock.LockLostReason;
import io.distlock.lock.LockMode;
import io.distlock.lock.LockNotAcquiredException;
import io.distlock.lock.LockStoreException;
import io.distlock.lock.ReleaseOutcome;
import io.distlock.lock.spi.AcquireResult;
import io.distlock.lock.spi.Owner;
import io.distlock.lock.spi.RenewalResult;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One lock in one process: the {@link StoreAcquirer}, which has the calls that wait and gets the lock from the store for all of them, the
 * grant that the store gave, and the call that holds it.
 *
 * <pre>
 *   FREE ──enter──▶ ACQUIRING ──granted──▶ HELD ──release, somebody waits──▶ HELD by the next, or
 *     ▲                 │  ▲                │  │                             HANDING_OVER to refill first
 *     └─nobody waits────┘  └────lost────────┘  └─release, nobody waits or the batch is over──▶ FREE or ACQUIRING
 * </pre>
 *
 * <p>A lock with {@code keepIdle} becomes KEPT instead of FREE, if no other process wants it: the grant stays here without a holder. The next call
 * takes it; otherwise it is given up as soon as somebody else wants it, or when the time is over.
 *
 * <p>Thread-safe: every event runs under the {@linkplain KeyMonitor monitor}.
 */
final class KeyQueue implements Waiter.Place {

    /** Sends the release of a grant to the store. */
    @FunctionalInterface
    interface ReleaseCall {
        CompletionStage<ReleaseOutcome> release(LockKey key, Owner owner, Duration keepFor);
    }

    private final EngineServices services;
    private final LockKey key;
    private final LockListener holderListener;
    private final Consumer<KeyQueue> onRetired;
    private final KeyMonitor monitor;

    // guarded by monitor
    private final StoreAcquirer acquirer;
    private @Nullable RemoteGrant grant;
    private @Nullable HeldLock holder;

    /** Whose grant others want, as a hint said that may have come before the grant itself. */
    private @Nullable Owner wantedOwner;

    private boolean entered;
    private boolean closed;
    private boolean retired;

    /**
     * Creates a queue of calls that each want the lock alone or, if it is shared, of the one call that acquires the grant of readers. A shared
     * queue reports only renewals, because {@link SharedReadGrant} reports the other events for each reader.
     */
    KeyQueue(EngineServices services, LockKey key, boolean shared, Consumer<KeyQueue> onRetired) {
        this.services = services;
        this.key = key;
        this.holderListener = shared ? LockListener.NONE : services.listener();
        this.onRetired = onRetired;
        this.monitor = new KeyMonitor(this::retireIfIdle);
        this.acquirer = new StoreAcquirer(services, key, shared, monitor, this::onGranted);
    }

    LockKey key() {
        return key;
    }

    // ---- calls of this process

    /** Adds a call; false if this queue has been removed and the caller must take a fresh one. */
    boolean enter(Waiter waiter) {
        return monitor.run(() -> {
            if (retired) {
                return false;
            }
            entered = true;
            RemoteGrant present = grant;
            if (present != null && present.isKept()) {
                acquirer.add(waiter);
                takeKept(present, waiter);
                return true;
            }
            boolean free = present == null && !acquirer.isActive();
            if (waiter.leavesIfTakenHere() && !free) {
                waiter.refuse(notAcquired(waiter, "waitTime is 0"), monitor);
                return true;
            }
            acquirer.add(waiter);
            if (free) {
                acquirer.begin();
            }
            return true;
        });
    }

    @Override
    public void giveUp(Waiter waiter, String why) {
        monitor.run(() -> {
            if (!acquirer.remove(waiter)) {
                return;
            }
            Optional<LockStoreException> silence = acquirer.silence(why);
            waiter.refuse(silence.isPresent() ? silence.get() : notAcquired(waiter, why), monitor);
            acquirer.abandonIfNobodyWaits();
        });
    }

    @Override
    public void timeIsOver(Waiter waiter, String why) {
        monitor.run(() -> {
            if (!onFirstAnswer(() -> giveUp(waiter, why))) {
                giveUp(waiter, why);
            }
        });
    }

    /** Has the action run when the store has answered for the first time; false if it has, or was not asked. */
    boolean onFirstAnswer(Runnable action) {
        return monitor.run(() -> acquirer.onFirstAnswer(action));
    }

    /** Sets the end of the maximum hold time for one of the several locks of a call. */
    void holdUntil(HeldLock handle, long untilNanos) {
        monitor.run(() -> {
            if (holder == handle) {
                handle.grant().holdUntil(untilNanos);
                monitor.afterwards(() -> services.renewer().attend(handle.grant()));
            }
        });
    }

    void setPending(HeldLock handle, Object commit, boolean isPending) {
        monitor.run(() -> {
            if (holder == handle && !handle.grant().expired(services.now())) {
                handle.grant().setPending(commit, isPending, services.now());
                monitor.afterwards(() -> services.renewer().attend(handle.grant()));
            }
        });
    }

    /**
     * Ends a handle.
     *
     * @param keeps whether the lock is kept for its minimum hold time, or for the next call
     * @param call sends the release to the store, if there is one
     */
    CompletionStage<ReleaseOutcome> release(HeldLock handle, boolean keeps, ReleaseCall call) {
        return monitor.run(() -> {
            RemoteGrant current = grant;
            if (holder != handle || current == null) {
                return CompletableFuture.completedFuture(ReleaseOutcome.NOT_HELD);
            }
            long now = services.now();
            if (current.expired(now)) {
                lose(current, lossByTime(current));
                return CompletableFuture.completedFuture(ReleaseOutcome.NOT_HELD);
            }
            handle.released();
            holder = null;
            current.holdUntil(LeaseRules.NEVER);
            Duration held = handle.heldFor();
            monitor.afterwards(() -> holderListener.onReleased(handle, held));
            Duration keepFor = keeps ? minHoldLeft(handle, held) : Duration.ZERO;
            Waiter next = acquirer.next();
            if (next == null && keeps && keep(current, handle.waiter(), now)) {
                return CompletableFuture.completedFuture(ReleaseOutcome.RELEASED);
            }
            if (next == null
                    || !keepFor.isZero()
                    || current.hasServedEnough(now)
                    || !current.offers(next.leaseTime())) {
                return releaseGrant(keepFor, call);
            }
            if (current.mayHandOver(next.leaseTime(), now)) {
                handToNext(current, true);
            } else {
                refill(current, next);
            }
            return CompletableFuture.completedFuture(ReleaseOutcome.RELEASED);
        });
    }

    /**
     * Ends the waits because the engine closes, and gives back a grant that was meant for them. What a call holds stays its own.
     *
     * @return the answer of the store, should it be asked
     */
    CompletionStage<ReleaseOutcome> close() {
        return monitor.run(() -> {
            closed = true;
            acquirer.refuseAll(WaitRefusedException.stopped(key));
            return grant == null || holder != null
                    ? CompletableFuture.completedFuture(ReleaseOutcome.NOT_HELD)
                    : releaseGrant(Duration.ZERO, services.store()::release);
        });
    }

    Optional<HeldLock> held() {
        return monitor.run(() -> Optional.ofNullable(holder));
    }

    Optional<LocalLock> snapshot() {
        return monitor.run(() -> state() == LockState.FREE
                ? Optional.empty()
                : Optional.of(new LocalLock(
                        key,
                        mode(),
                        state(),
                        Optional.ofNullable(holder).map(HeldLock::describe),
                        holder == null ? 0 : 1,
                        acquirer.waiting(),
                        acquirer.longestWait())));
    }

    /** Whether calls here wait for the lock, or others wait for the grant that is here. */
    boolean isContended() {
        return monitor.run(() -> acquirer.isWanted() || grant != null && grant.isContended());
    }

    /** What a call that gives up now knows: empty if somebody else has the lock, else that the store is silent. */
    Optional<LockStoreException> silence(String why) {
        return monitor.run(() -> acquirer.silence(why));
    }

    /** How the lock is held here, or will be by the next one. */
    private LockMode mode() {
        Waiter first = acquirer.next();
        return holder != null ? holder.mode() : first != null ? first.request().mode() : LockMode.EXCLUSIVE;
    }

    // ---- hints of the store

    void onOffered(Owner owner) {
        acquirer.onOffered(owner);
    }

    void onHintsMissed() {
        acquirer.onHintsMissed();
    }

    void onContended(Owner owner) {
        monitor.run(() -> {
            if (grant == null) {
                wantedOwner = owner;
            } else if (grant.owner().equals(owner)) {
                contended(grant);
            }
        });
    }

    /** Other processes wait for this grant. */
    private void contended(RemoteGrant wanted) {
        wanted.contended(services.now(), acquirer.waiting());
        if (wanted.isKept()) {
            releaseGrant(Duration.ZERO, services.store()::release);
        }
    }

    void onLost(Owner owner, LockLostReason reason) {
        monitor.run(() -> {
            if (grant != null && grant.owner().equals(owner)) {
                lose(grant, new Loss(reason));
            }
        });
    }

    // ---- leases

    void onRenewal(RemoteGrant renewed, long sentNanos, RenewalResult result) {
        monitor.run(() -> {
            if (grant != renewed) {
                return;
            }
            long now = services.now();
            if (result.isLost() || renewed.expired(now)) {
                // an answer after the deadline comes too late: the handle may have said already that it is lost
                lose(renewed, result.isLost() ? Loss.after(result) : lossByTime(renewed));
                return;
            }
            renewed.renewalAnswered();
            renewed.extend(sentNanos, now);
            if (result == RenewalResult.RENEWED_CONTENDED) {
                contended(renewed);
            }
            monitor.afterwards(() -> services.listener().onRenewed(key));
        });
    }

    /** @param together how many were renewed in the same request */
    void onRenewalFailed(RemoteGrant renewed, LockStoreException failure, int together) {
        renewed.renewalFailed(services.now(), failure, together);
        services.listener().onRenewalFailed(key, failure);
    }

    void onExpired(RemoteGrant expired) {
        monitor.run(() -> {
            long now = services.now();
            if (grant == expired && expired.expired(now)) {
                lose(expired, lossByTime(expired));
            }
        });
    }

    // ---- keeping the lock between calls

    /** Keeps the lock for the next call, if that may be and could use it. */
    private boolean keep(RemoteGrant current, Waiter last, long now) {
        Duration idle = last.keepIdle();
        if (idle.isZero()
                || closed
                || current.isContended()
                || !current.hasLeaseFor(last.leaseTime(), now)
                || !services.keptLocks().tryAcquire()) {
            return false;
        }
        current.keepUntil(now + idle.toNanos());
        services.renewer().attend(current);
        return true;
    }

    private void endKeeping(RemoteGrant kept) {
        if (kept.isKept()) {
            kept.endKeeping();
            services.keptLocks().release();
        }
    }

    /** Gives the lock to the first call that wants it again; or gives it back, and asks for it anew, if it does not suffice. */
    private void takeKept(RemoteGrant kept, Waiter waiter) {
        if (kept.offers(waiter.leaseTime()) && kept.mayHandOver(waiter.leaseTime(), services.now())) {
            handToNext(kept, true);
        } else {
            releaseGrant(Duration.ZERO, services.store()::release);
        }
    }

    void onKeptLongEnough(RemoteGrant kept) {
        monitor.run(() -> {
            if (grant == kept && kept.isKeptLongEnough(services.now())) {
                releaseGrant(Duration.ZERO, services.store()::release);
            }
        });
    }

    // ---- getting the lock, and handing it over inside the process

    private void onGranted(StoreAcquirer.Acquisition acquisition, AcquireResult.Granted granted, long sentNanos) {
        long now = services.now();
        RemoteGrant fresh = new RemoteGrant(this, services, acquisition, granted);
        fresh.extend(sentNanos, now);
        if (fresh.expired(now)) {
            // the answer took longer than the lease: whoever works on it would work too late
            services.releases().repeatUntil(key, fresh.owner(), fresh.storeEndNanos());
            acquirer.begin();
            return;
        }
        grant = fresh;
        fresh.beginBatch(granted.contended() || fresh.owner().equals(wantedOwner), now, acquirer.waiting());
        services.renewer().track(fresh);
        handToNext(fresh, false);
    }

    private void handToNext(RemoteGrant current, boolean handOver) {
        Waiter next = acquirer.next();
        if (next == null || !current.offers(next.leaseTime())) {
            releaseGrant(Duration.ZERO, services.store()::release);
            return;
        }
        acquirer.remove(next);
        endKeeping(current);
        HeldLock handle = new HeldLock(services, current, next, current.takeToken());
        holder = handle;
        if (!next.isOneOfSeveral()) {
            current.holdUntil(next.holdEndNanos(handle.sinceNanos()));
        }
        next.settle();
        monitor.afterwards(() -> {
            holderListener.onAcquired(handle, handOver);
            next.succeed(handle);
            services.renewer().attend(current); // last, since it may wake the timer, which the caller need not wait for
        });
    }

    /** Asks the store for more tokens and the full lease again before the next call gets the lock. */
    private void refill(RemoteGrant current, Waiter next) {
        long sentNanos = services.now();
        current.refillSent(sentNanos);
        int tokens = services.options().handOver().grantsMax();
        CompletionStage<AcquireResult> answer = acquirer.sendAgain(current.owner(), current.asked(), tokens, next);
        monitor.whenAnswered(answer, (result, failure) -> {
            if (grant != current) {
                return;
            }
            long now = services.now();
            if (result instanceof AcquireResult.Granted granted && !current.expired(now) && current.reserve(granted)) {
                current.extend(sentNanos, now);
                current.refilled(granted.contended(), now, acquirer.waiting());
                handToNext(current, true);
            } else {
                lose(current, lossByTime(current)); // nobody holds it
            }
        });
    }

    private CompletionStage<ReleaseOutcome> releaseGrant(Duration keepFor, ReleaseCall call) {
        RemoteGrant ended = dropGrant();
        long now = services.now();
        long keepUntil = now + keepFor.toNanos();
        boolean outlivesRelease = ended.outlivesRelease(keepFor);
        acquirer.releaseSent();
        // a release that waits for others in a batch would be overtaken by the attempt behind it
        ReleaseCall release = acquirer.isWanted() ? services.store()::release : call;
        CompletionStage<ReleaseOutcome> answer = Stages.start(() -> release.release(key, ended.owner(), keepFor));
        if (acquirer.isWanted()) {
            acquirer.begin(ended.nextTokens(now)); // right behind the release, on the same connection
        }
        monitor.whenAnswered(answer, (outcome, failure) -> {
            if (failure != null || outlivesRelease) {
                long until = Math.max(keepUntil, ended.storeEndNanos());
                services.releases().continueAfter(key, ended.owner(), keepUntil, until, outlivesRelease);
            }
            acquirer.releaseAnswered();
        });
        return answer;
    }

    private static Duration minHoldLeft(HeldLock handle, Duration held) {
        return handle.minHoldTime()
                .map(min -> min.minus(held))
                .filter(left -> !left.isNegative())
                .orElse(Duration.ZERO);
    }

    // ---- losing the lock

    /** A store that fails once the engine is closed was mostly closed by the application too. */
    private Loss lossByTime(RemoteGrant expired) {
        Loss loss = expired.expiry();
        return closed && loss.failure() != null ? new Loss(LockLostReason.APPLICATION, loss.failure()) : loss;
    }

    private void lose(RemoteGrant lost, Loss how) {
        dropGrant();
        endHolder(how);
        services.releases().repeatUntil(key, lost.owner(), lost.storeEndNanos());
        if (acquirer.isWanted()) {
            acquirer.begin();
        }
    }

    private void endHolder(Loss how) {
        HeldLock ended = holder;
        if (ended == null) {
            return;
        }
        holder = null;
        ended.lost(how);
        Duration held = ended.heldFor();
        monitor.afterwards(() -> {
            ended.tellLost();
            holderListener.onLost(ended, held);
        });
    }

    private RemoteGrant dropGrant() {
        RemoteGrant dropped = grant;
        if (dropped == null) {
            throw new IllegalStateException("Lock '%s' has no grant to drop in state %s".formatted(key, state()));
        }
        grant = null;
        endKeeping(dropped);
        services.renewer().untrack(dropped);
        return dropped;
    }

    private LockNotAcquiredException notAcquired(Waiter waiter, String why) {
        return new LockNotAcquiredException(
                "Lock '%s' was not acquired: %s; %s".formatted(key, why, whoHoldsIt(waiter)));
    }

    private String whoHoldsIt(Waiter asking) {
        if (holder == null) {
            return acquirer.foundBusy() ? asking.busyReason() : "this process is still acquiring it";
        }
        String thread = holder.waiter().thread();
        if (thread.isEmpty()) {
            return "an unnamed thread of this process holds it"; // virtual threads have no name by default
        }
        return "thread '%s' of this process holds it".formatted(thread)
                + (thread.equals(asking.thread())
                        ? ", and is the calling thread. If an earlier call's transaction still waits for a service, retry later: its lock lasts until it completes."
                                + " To reenter a handle that your code still holds, call handle.bind(). Do not block a thread that coroutines share"
                        : "");
    }

    private LockState state() {
        if (grant != null) {
            return holder != null ? LockState.HELD : grant.isKept() ? LockState.KEPT : LockState.HANDING_OVER;
        }
        return acquirer.isActive() ? LockState.ACQUIRING : LockState.FREE;
    }

    private void retireIfIdle() {
        if (entered && grant == null && acquirer.isIdle()) {
            retired = true;
            onRetired.accept(this);
        }
    }
}
