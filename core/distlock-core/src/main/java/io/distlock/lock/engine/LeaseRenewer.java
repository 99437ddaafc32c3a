package io.distlock.lock.engine;

import io.distlock.concurrent.Stages;
import io.distlock.lock.LockStoreException;
import io.distlock.lock.spi.LockStore;
import io.distlock.lock.spi.Owner;
import io.distlock.lock.spi.Renewal;
import io.distlock.lock.spi.RenewalResult;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Renews the leases of a process, many in one request, and ends those whose deadline has passed, or which were kept for long enough. One
 * timer serves all of them: it is set to the earliest time at which a grant needs attention. Thread-safe.
 */
final class LeaseRenewer {

    private final LockStore store;
    private final LongSupplier clock;
    private final ScheduledExecutorService timer;
    private final RenewalWarnings warnings;
    private final Map<Owner, RemoteGrant> grants = new ConcurrentHashMap<>(); // by owner: an order that can be repeated

    private final AtomicBoolean renewsAll = new AtomicBoolean();
    private final ReentrantLock arming = new ReentrantLock();
    private volatile long armedForNanos = LeaseRules.NEVER;
    private @Nullable ScheduledFuture<?> wakeUp; // guarded by arming

    LeaseRenewer(LockStore store, LongSupplier clock, ScheduledExecutorService timer, RenewalWarnings warnings) {
        this.store = store;
        this.clock = clock;
        this.timer = timer;
        this.warnings = warnings;
    }

    /** Takes a grant on, which is to be attended to right after. */
    void track(RemoteGrant grant) {
        grants.put(grant.owner(), grant);
    }

    /** To be called when a grant may need attention earlier than it said before. */
    void attend(RemoteGrant grant) {
        armFor(grant.wakeNanos());
    }

    /** Renews every lease now, to find those that the store has lost. */
    void renewAll() {
        if (!grants.isEmpty()) {
            renewsAll.set(true);
            armFor(clock.getAsLong());
        }
    }

    void untrack(RemoteGrant grant) {
        grants.remove(grant.owner());
    }

    /** Ends the timer; what is tracked is neither renewed nor ended any more. */
    void stop() {
        arming.lock();
        try {
            grants.clear();
            if (wakeUp != null) {
                wakeUp.cancel(false);
            }
            armedForNanos = LeaseRules.NEVER;
        } finally {
            arming.unlock();
        }
    }

    private void wake() {
        armedForNanos = LeaseRules.NEVER;
        boolean all = renewsAll.getAndSet(false);
        long now = clock.getAsLong();
        long next = LeaseRules.NEVER;
        Map<Integer, List<RemoteGrant>> dueByGroup = new TreeMap<>();
        for (RemoteGrant grant : grants.values()) {
            if (grant.expired(now)) {
                grant.queue().onExpired(grant);
                continue;
            }
            if (grant.isKeptLongEnough(now)) {
                grant.queue().onKeptLongEnough(grant); // a call that takes it meanwhile attends to it
                continue;
            }
            if (grant.renewalDue(now) || (all && !grant.isRenewing())) {
                grant.renewalSent(now);
                dueByGroup
                        .computeIfAbsent(store.renewalGroup(grant.queue().key()), group -> new ArrayList<>())
                        .add(grant);
            }
            next = Math.min(next, grant.wakeNanos());
        }
        dueByGroup.values().forEach(this::renewInBatches);
        armFor(next);
    }

    private void renewInBatches(List<RemoteGrant> due) {
        due.sort(
                Comparator.comparingInt(RemoteGrant::renewalBatchMax)); // a batch is as small as its first one wants it
        for (int from = 0, to; from < due.size(); from = to) {
            int size = Math.min(store.renewalBatchMax(), due.get(from).renewalBatchMax());
            to = Math.min(due.size(), from + size);
            renew(due.subList(from, to));
        }
    }

    private void renew(List<RemoteGrant> batch) {
        List<Renewal> renewals = batch.stream().map(RemoteGrant::renewal).toList();
        long sentNanos = clock.getAsLong();
        Stages.start(() -> store.renew(renewals)).whenComplete((results, failure) -> {
            if (results == null) {
                onFailed(batch, EngineServices.causeOf(failure), batch.size());
            } else {
                onAnswered(batch, sentNanos, results);
            }
            batch.stream().mapToLong(RemoteGrant::wakeNanos).min().ifPresent(this::armFor);
        });
    }

    private void onAnswered(List<RemoteGrant> batch, long sentNanos, List<RenewalResult> results) {
        List<RemoteGrant> unanswered = new ArrayList<>();
        for (int i = 0; i < batch.size(); i++) {
            RemoteGrant grant = batch.get(i);
            if (results.get(i) == RenewalResult.UNKNOWN) {
                unanswered.add(grant);
            } else {
                grant.queue().onRenewal(grant, sentNanos, results.get(i));
            }
        }
        if (!unanswered.isEmpty()) {
            onFailed(unanswered, new LockStoreException("The server of this lock did not respond"), batch.size());
        }
    }

    /** @param together how many were renewed in this request */
    private void onFailed(List<RemoteGrant> failed, LockStoreException failure, int together) {
        List<RemoteGrant> held = failed.stream()
                .filter(grant -> grants.containsKey(grant.owner()))
                .toList();
        boolean first = held.stream().anyMatch(RemoteGrant::isConfirmed);
        failed.forEach(grant -> grant.queue().onRenewalFailed(grant, failure, together));
        warnings.failed(held, first, failure);
    }

    private void armFor(long nanos) {
        if (nanos >= armedForNanos) {
            return;
        }
        arming.lock();
        try {
            if (nanos >= armedForNanos) {
                return;
            }
            if (wakeUp != null) {
                wakeUp.cancel(false);
            }
            armedForNanos = nanos;
            wakeUp = timer.schedule(this::wake, Math.max(0, nanos - clock.getAsLong()), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            // the engine has ended, and nobody holds anything
            armedForNanos = LeaseRules.NEVER;
        } finally {
            arming.unlock();
        }
    }
}
