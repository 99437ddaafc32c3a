package io.distlock.lock.engine;

import io.distlock.lock.DistributedLockException;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockMode;
import io.distlock.lock.LockNotAcquiredException;
import io.distlock.lock.ReleaseOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One grant of a lock for reading, and the calls of this process that share it. They wait for it together; later calls join it as long as
 * nobody waits to write. The last one that releases gives it back to the store.
 *
 * <p>Guarded by the monitor of its {@link KeyReaders}.
 */
final class SharedReadGrant {

    /** How long the grant is waited for; its calls give up much earlier. */
    private static final Duration PATIENCE = Duration.ofHours(24);

    private final EngineServices services;
    private final KeyQueues queues;
    private final KeyMonitor monitor;
    private final Consumer<SharedReadGrant> onEnded;
    private final LockKey key;
    private final Waiter opener;
    private final KeyQueue queue;
    private final Waiter contender;
    private final List<Waiter> waiting = new ArrayList<>();
    private final Set<SharedLock> inside = new LinkedHashSet<>();
    private @Nullable HeldLock grant;
    private boolean ended;

    SharedReadGrant(
            EngineServices services,
            KeyQueues queues,
            KeyMonitor monitor,
            Waiter opener,
            Consumer<SharedReadGrant> onEnded) {
        this.services = services;
        this.queues = queues;
        this.monitor = monitor;
        this.onEnded = onEnded;
        this.key = opener.request().key();
        this.opener = opener;
        this.queue = new KeyQueue(services, key, true, queues::removeOfReaders);
        this.contender = new Waiter(opener, key, opener.triesOnce() ? Duration.ZERO : PATIENCE, null);
        waiting.add(opener.queuedAt(services.now()));
    }

    KeyQueue queue() {
        return queue;
    }

    /** Asks the store. Not to be called under the monitor. */
    void begin() {
        queues.addOfReaders(queue);
        queue.enter(contender);
        contender.result().whenComplete((handle, failure) -> {
            if (handle instanceof HeldLock held) {
                held.onLost(lost -> monitor.run(this::onLost));
                monitor.run(() -> onGranted(held));
            } else {
                monitor.run(() -> onFailed(failure));
            }
        });
    }

    /**
     * Lets a call share this grant, or wait for it together with the others, if that is as good as a grant of its own.
     *
     * @return whether it does
     */
    boolean admits(Waiter waiter) {
        if (ended
                || !isShareable(opener)
                || !isShareable(waiter)
                || waiter.leaseTime().compareTo(opener.leaseTime()) > 0) {
            return false;
        }
        HeldLock held = grant;
        if (held == null) {
            if (opener.triesOnce() || waiter.triesOnce()) {
                return false;
            }
            waiting.add(waiter.queuedAt(services.now()));
            return true;
        }
        boolean lasts = held.isValid()
                && held.remainingLease().compareTo(waiter.leaseTime().dividedBy(2)) >= 0;
        if (!lasts || queue.isContended() || queues.isWantedAlone(key)) {
            return false;
        }
        enter(held, waiter, true);
        return true;
    }

    /** Whoever limits the time of the hold cannot share it. */
    private static boolean isShareable(Waiter waiter) {
        return waiter.request().minHoldTime().isEmpty()
                && waiter.request().maxHoldTime().isEmpty();
    }

    /** Ends the wait of a call; false if it does not wait here. */
    boolean giveUp(Waiter waiter, String why) {
        if (!waiting.remove(waiter)) {
            return false;
        }
        DistributedLockException silence = queue.silence(why).orElse(null);
        waiter.refuse(
                silence != null
                        ? silence
                        : new LockNotAcquiredException("Lock '%s' was not acquired for reading: %s; %s"
                                .formatted(key, why, waiter.busyReason())),
                monitor);
        if (waiting.isEmpty()) {
            end();
            monitor.afterwards(() -> queue.giveUp(contender, why));
        }
        return true;
    }

    /** Whether a call that waits here gives up only when the store has answered. */
    boolean staysForAnswer(Waiter waiter, String why, KeyReaders readers) {
        return waiting.contains(waiter) && queue.onFirstAnswer(() -> readers.giveUp(waiter, why));
    }

    LocalLock snapshot() {
        Optional<LocalLock.Holder> first = inside.stream().findFirst().map(SharedLock::describe);
        return new LocalLock(
                key,
                LockMode.READ,
                first.isPresent() ? LockState.HELD : LockState.ACQUIRING,
                first,
                inside.size(),
                waiting.size(),
                Waiter.longestWait(waiting, services.now()));
    }

    CompletableFuture<ReleaseOutcome> leave(SharedLock handle, boolean keeps) {
        CompletableFuture<ReleaseOutcome> outcome = new CompletableFuture<>();
        monitor.run(() -> {
            HeldLock held = grant;
            if (!inside.remove(handle) || held == null || !held.isValid()) {
                outcome.complete(ReleaseOutcome.NOT_HELD);
                endIfEmpty();
                return;
            }
            Duration time = handle.heldFor();
            monitor.afterwards(() -> services.listener().onReleased(handle, time));
            if (!inside.isEmpty()) {
                outcome.complete(ReleaseOutcome.RELEASED);
                return;
            }
            end();
            monitor.afterwards(() -> held.end(keeps)
                    .whenComplete((released, failure) -> EngineServices.settle(outcome, released, failure)));
        });
        return outcome;
    }

    private void onGranted(HeldLock held) {
        if (ended) {
            monitor.afterwards(() -> held.end(false));
            return;
        }
        grant = held;
        List<Waiter> all = List.copyOf(waiting);
        waiting.clear();
        all.forEach(waiter -> enter(held, waiter, waiter != opener));
    }

    private void enter(HeldLock held, Waiter waiter, boolean joined) {
        SharedLock handle = new SharedLock(this, held, waiter);
        inside.add(handle);
        waiter.settle();
        monitor.afterwards(() -> {
            services.listener().onAcquired(handle, joined);
            waiter.succeed(handle);
        });
    }

    private void onFailed(@Nullable Throwable failure) {
        DistributedLockException known = EngineServices.refusalOf(failure);
        waiting.forEach(waiter -> waiter.refuse(known, monitor));
        waiting.clear();
        end();
    }

    private void onLost() {
        List<SharedLock> lost = List.copyOf(inside);
        inside.clear();
        end();
        monitor.afterwards(() -> lost.forEach(handle -> services.listener().onLost(handle, handle.heldFor())));
    }

    private void endIfEmpty() {
        if (inside.isEmpty() && grant != null) {
            end();
        }
    }

    private void end() {
        ended = true;
        onEnded.accept(this);
    }
}
