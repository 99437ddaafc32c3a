package io.distlock.lock.engine;

import io.distlock.concurrent.Stages;
import io.distlock.lock.DistributedLockException;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockNotAcquiredException;
import io.distlock.lock.LockStoreException;
import io.distlock.lock.spi.AcquireCommand;
import io.distlock.lock.spi.AcquireResult;
import io.distlock.lock.spi.LoginRejectedException;
import io.distlock.lock.spi.Owner;
import io.distlock.lock.spi.UnconfirmedGrantException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The calls of this process that wait for one lock, in the order of their arrival. Acquires the lock from the store for all of them: one
 * {@link Acquisition} at a time, which is sent again on a hint of the store, when the time that the store named is over, or after a failure.
 * A hint never grants the lock: the store reserves it only briefly, because the waiter may be dead, and work must start on the full lease.
 *
 * <p>Runs under the {@linkplain KeyMonitor monitor} of its queue; hints and timers enter it themselves.
 */
final class StoreAcquirer {

    /** Takes what the store has granted, under the monitor. */
    @FunctionalInterface
    interface GrantConsumer {
        void accept(Acquisition acquisition, AcquireResult.Granted granted, long sentNanos);
    }

    private final EngineServices services;
    private final LockKey key;
    private final boolean shared;
    private final KeyMonitor monitor;
    private final GrantConsumer onGranted;
    private final Deque<Waiter> waiting = new ArrayDeque<>(2);
    private @Nullable Acquisition current;
    private int releasesInFlight;

    /** What calls do that have no more time, and still want to know what the store says. */
    private final List<Runnable> atFirstAnswer = new ArrayList<>(0);

    StoreAcquirer(EngineServices services, LockKey key, boolean shared, KeyMonitor monitor, GrantConsumer onGranted) {
        this.services = services;
        this.key = key;
        this.shared = shared;
        this.monitor = monitor;
        this.onGranted = onGranted;
    }

    void add(Waiter waiter) {
        waiting.add(waiter.queuedAt(services.now()));
    }

    /** Removes a call that is going to get the lock, or to give up; false if it was settled before. */
    boolean remove(Waiter waiter) {
        return waiting.remove(waiter);
    }

    /** The call that is next, if one waits. */
    @Nullable
    Waiter next() {
        return waiting.peek();
    }

    boolean isWanted() {
        return !waiting.isEmpty();
    }

    int waiting() {
        return waiting.size();
    }

    Duration longestWait() {
        return Waiter.longestWait(waiting, services.now());
    }

    boolean isActive() {
        return current != null;
    }

    /** Whether the store's latest response to the current acquisition was that the lock is busy. */
    boolean foundBusy() {
        return current != null && current.foundBusy();
    }

    /** Whether nobody waits, and nothing was sent whose answer still matters. */
    boolean isIdle() {
        return waiting.isEmpty() && current == null && releasesInFlight == 0;
    }

    /** Starts to acquire the lock, under a new owner token. */
    void begin() {
        begin(services.options().handOver().grantsMax());
    }

    /** Starts to acquire the lock, with so many fencing tokens. */
    void begin(int tokens) {
        Acquisition begun = new Acquisition(services.newOwner(), tokens);
        current = begun;
        attempt(begun);
    }

    /** Why a call that gives up now does not have the lock, if the reason is that the store does not answer. */
    Optional<LockStoreException> silence(String why) {
        Acquisition asked = current;
        if (asked == null || asked.foundBusy()) {
            return Optional.empty();
        }
        String message = "Lock '%s' was not acquired: %s, and store '%s' "
                .formatted(key, why, services.store().name());
        LockStoreException last = asked.lastFailure;
        return Optional.of(
                last == null
                        ? new LockStoreException(message + "has not responded")
                        : new LockStoreException(message + "failed: " + last.getMessage(), last));
    }

    /** Has the action run when the store has answered for the first time; false if it has, or was not asked. */
    boolean onFirstAnswer(Runnable action) {
        return current != null && current.awaitsFirstAnswer() && atFirstAnswer.add(action);
    }

    /** Ends all waits. */
    void refuseAll(DistributedLockException failure) {
        refuse(waiter -> true, waiter -> failure);
        abandonIfNobodyWaits();
    }

    void abandonIfNobodyWaits() {
        if (current != null && waiting.isEmpty()) {
            abandon(current);
        }
    }

    /** Asks the store to grant a lock again that this process has. */
    CompletionStage<AcquireResult> sendAgain(Owner owner, Duration lease, int tokens, Waiter waiter) {
        return send(owner, lease, tokens, waiter, false);
    }

    /** Sends one acquire to the store on behalf of a call. */
    private CompletionStage<AcquireResult> send(Owner owner, Duration lease, int tokens, Waiter waiter, boolean queue) {
        String holder = services.holderText(waiter.thread());
        AcquireCommand command = new AcquireCommand(key, owner, lease, shared ? 1 : tokens, queue, shared, holder);
        return Stages.start(() -> waiter.acquireFrom(services.store(), command));
    }

    /** A release of this process was sent, which an attempt may overtake. */
    void releaseSent() {
        releasesInFlight++;
    }

    void releaseAnswered() {
        releasesInFlight--;
        if (current != null && !current.inFlight && current.takeHint()) {
            attempt(current);
        }
    }

    void onOffered(Owner owner) {
        attemptAgainIf(asked -> asked.owner.equals(owner));
    }

    void onHintsMissed() {
        attemptAgainIf(asked -> true);
    }

    private void attemptAgainIf(Predicate<Acquisition> concerned) {
        monitor.run(() -> {
            Acquisition asked = current;
            if (asked == null || !concerned.test(asked)) {
                return;
            }
            if (asked.inFlight) {
                asked.hinted = true;
            } else {
                attempt(asked);
            }
        });
    }

    private void attempt(Acquisition asked) {
        Waiter first = waiting.element();
        boolean longer = first.leaseTime().compareTo(asked.lease) > 0;
        if (longer && asked.everFailed) {
            // an attempt for the shorter lease may still arrive, and would cut the longer one short
            abandon(asked);
            begin();
            return;
        }
        Duration lease = longer ? first.leaseTime() : asked.lease;
        boolean queue = isAnyWaiting(waiter -> !waiter.triesOnce());
        long sentNanos = services.now();
        boolean releasing = releasesInFlight > 0;
        LeaseRules rules = services.rules();
        long storeEndNanos = queue ? rules.storeEndOfPlace(lease, sentNanos) : rules.storeEnd(lease, sentNanos);
        asked.sent(lease, queue, storeEndNanos);
        monitor.whenAnswered(send(asked.owner, lease, asked.tokens, first, queue), (result, failure) -> {
            if (current != asked) {
                // Abandoned meanwhile. Once every attempt has its response, one confirmed release completes the
                // cleanup.
                if (failure == null && !asked.everFailed) {
                    services.releases().repeatUntilConfirmed(key, asked.owner, asked.storeEndNanos);
                }
                return;
            }
            if (result instanceof AcquireResult.Busy && releasing && isFirstAnswerWanted()) {
                onOvertaken(asked);
                return;
            }
            if (result instanceof AcquireResult.Granted granted) {
                current = null;
                onGranted.accept(asked, granted, sentNanos);
            } else if (result instanceof AcquireResult.Busy busy) {
                onBusy(asked, busy);
            } else {
                onFailed(asked, EngineServices.causeOf(failure));
            }
            atFirstAnswer.forEach(monitor::afterwards);
            atFirstAnswer.clear();
        });
    }

    /** Our own release may have been overtaken: calls that try once have not had their try yet. */
    private void onOvertaken(Acquisition asked) {
        asked.refused();
        if (releasesInFlight == 0) {
            attempt(asked);
        } else {
            asked.hinted = true;
        }
    }

    private void onBusy(Acquisition asked, AcquireResult.Busy busy) {
        asked.refused();
        refuse(
                Waiter::triesOnce,
                waiter -> new LockNotAcquiredException(
                        "Lock '%s' was not acquired: %s".formatted(key, waiter.busyReason())));
        if (waiting.isEmpty()) {
            abandon(asked);
        } else if (asked.hinted || !asked.queued) {
            // the store has news, or was only asked on behalf of calls that try once
            asked.takeHint();
            attempt(asked);
        } else {
            attemptAfter(asked, busy.retryAfter());
        }
    }

    private void onFailed(Acquisition asked, LockStoreException failure) {
        int failures = asked.failed(failure);
        refuse(waiter -> waiter.triesOnce() || failure instanceof LoginRejectedException, waiter -> failure);
        if (waiting.isEmpty()) {
            abandon(asked);
            return;
        }
        Optional<Duration> delay = failure instanceof UnconfirmedGrantException
                ? Optional.of(UnconfirmedGrantException.RETRY_DELAY)
                : services.options().retry().delayAfter(failures, failure);
        if (delay.isPresent()) {
            attemptAfter(asked, delay.get());
        } else {
            refuseAll(failure);
        }
    }

    private boolean isAnyWaiting(Predicate<Waiter> wanted) {
        Waiter first = waiting.peek();
        return first != null
                && (wanted.test(first) || waiting.size() > 1 && waiting.stream().anyMatch(wanted));
    }

    private boolean isFirstAnswerWanted() {
        return isAnyWaiting(Waiter::triesOnce) || !atFirstAnswer.isEmpty();
    }

    private void refuse(Predicate<Waiter> concerned, Function<Waiter, DistributedLockException> failure) {
        waiting.removeIf(waiter -> {
            if (!concerned.test(waiter)) {
                return false;
            }
            waiter.refuse(failure.apply(waiter), monitor);
            return true;
        });
    }

    private void attemptAfter(Acquisition asked, Duration delay) {
        services.schedule(() -> attemptAgainIf(later -> later == asked && !later.inFlight), delay)
                .ifPresent(timer -> asked.nextAttempt = timer);
    }

    private void abandon(Acquisition abandoned) {
        current = null;
        abandoned.cancelNextAttempt();
        if (abandoned.mayBeGranted()) {
            services.releases().undoUnanswered(key, abandoned.owner, abandoned.storeEndNanos);
        } else if (abandoned.queued) {
            services.releases().repeatUntilConfirmed(key, abandoned.owner, abandoned.storeEndNanos);
        }
    }

    /** The attempts to acquire the lock under one owner token. Written by the acquirer alone, under the monitor. */
    static final class Acquisition {

        private final Owner owner;
        private final int tokens;

        /** Whether an attempt is on its way, and for which lease the latest was sent. */
        private boolean inFlight;

        private Duration lease = Duration.ZERO;

        /** Whether an attempt has asked for a place in the store's queue. */
        private boolean queued;

        /** When the store has surely forgotten whatever any of the attempts asked for. */
        private long storeEndNanos;

        /** Whether a hint came while an attempt was on its way, which may have missed the change. */
        private boolean hinted;

        private int failures;

        /** Whether an attempt was not answered, so that it may still arrive. */
        private boolean everFailed;

        private @Nullable LockStoreException lastFailure;
        private boolean answered;
        private @Nullable Future<?> nextAttempt;

        private Acquisition(Owner owner, int tokens) {
            this.owner = owner;
            this.tokens = tokens;
        }

        Owner owner() {
            return owner;
        }

        Duration lease() {
            return lease;
        }

        long storeEndNanos() {
            return storeEndNanos;
        }

        boolean everFailed() {
            return everFailed;
        }

        private void sent(Duration lease, boolean queued, long storeEndNanos) {
            cancelNextAttempt();
            inFlight = true;
            this.lease = lease;
            this.storeEndNanos = Math.max(this.storeEndNanos, storeEndNanos);
            this.queued |= queued;
        }

        private void refused() {
            inFlight = false;
            answered = true;
            failures = 0;
            lastFailure = null;
        }

        private int failed(LockStoreException failure) {
            inFlight = false;
            everFailed = true;
            lastFailure = failure;
            failures = failure instanceof UnconfirmedGrantException ? 0 : failures + 1;
            return failures;
        }

        private void cancelNextAttempt() {
            if (nextAttempt != null) {
                nextAttempt.cancel(false);
                nextAttempt = null;
            }
        }

        private boolean takeHint() {
            boolean had = hinted;
            hinted = false;
            return had;
        }

        /** Whether the store may still grant this owner the lock although nobody waits for the answer. */
        private boolean mayBeGranted() {
            return inFlight || everFailed;
        }

        /** Whether the store has not said anything yet, and may do so any moment. */
        private boolean awaitsFirstAnswer() {
            return inFlight && !answered && !everFailed;
        }

        /** Whether the store's latest answer was that somebody else has the lock. */
        private boolean foundBusy() {
            return answered && lastFailure == null;
        }
    }
}
