package io.distlock.lock.interceptor.call;

import io.distlock.lock.LockContext;
import io.distlock.lock.LockHandle;
import io.distlock.lock.engine.Acquisition;
import io.distlock.lock.engine.LossWatch;
import io.distlock.lock.interceptor.database.AdvisoryLocks;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Lets the transactions of one thread skip its <em>idle</em> locks: those that a transaction retains in the {@link LockContext} after their
 * blocking call has returned. A batch can have thousands.
 *
 * <p>Skipping changes no result. One watch rules out their loss. A lock that stops being idle, which precedes its release, joins each
 * {@link Completion} that has skipped it and is still pending. Nothing is assumed about the order in which transactions end.
 *
 * <p>Thread-safe, because a transaction can complete on another thread: all fields are guarded by this.
 */
final class RetainedLocks {

    /** @param number orders the times at which locks became idle and completions began */
    private record Idle(AnnotatedLock lock, long number) {}

    private record Pending(Completion completion, long number) {}

    private final Map<LockHandle, AnnotatedLock> retained = new HashMap<>();
    private final Map<LockHandle, Idle> idle = new HashMap<>();

    /** The handles of {@link #context} that are not idle. */
    private final List<LockHandle> others = new ArrayList<>();

    /** The acquisitions of idle locks, in the order in which a transaction takes advisory locks. */
    private final SortedMap<String, Acquisition> advisory = new TreeMap<>();

    /** The latest comes first. */
    private final List<Pending> pending = new ArrayList<>();

    private LockContext context = LockContext.empty();
    private LossWatch watch = new LossWatch();
    private long count;

    /** The number of the latest completion that has committed writes. */
    private long written;

    synchronized void add(AnnotatedLock lock) {
        retained.put(lock.handle(), lock);
    }

    /** Must precede the release of the lock. Returns whether none is left. */
    synchronized boolean remove(AnnotatedLock lock) {
        retained.remove(lock.handle());
        if (endIdling(lock.handle())) {
            others.add(lock.handle());
        }
        return retained.isEmpty();
    }

    /** Returns the handles of the thread's context that are not idle. The methods below refer to the locks that were idle at that call. */
    synchronized List<LockHandle> others() {
        LockContext now = LockContext.current();
        if (!now.equals(context)) {
            Set<LockHandle> gone = new HashSet<>(context.handlesNotIn(now));
            gone.forEach(this::endIdling);
            others.removeAll(gone);
            others.addAll(0, now.handlesNotIn(context));
            context = now;
        }
        others.removeIf(this::beginIdling);
        return List.copyOf(others);
    }

    synchronized boolean hasIdle() {
        return !idle.isEmpty();
    }

    /** Whether a commit must visit the idle locks after all, because one may be lost, or has a maximum hold time to suspend. */
    synchronized boolean needVisit(boolean suspendsHoldLimits) {
        if (!watch.mayHaveLoss() && !(suspendsHoldLimits && watch.hasHoldLimit())) {
            return false;
        }
        watch = new LossWatch();
        idle.keySet().forEach(watch::add);
        return true;
    }

    /** The only idle acquisitions that a transaction can have room for. */
    synchronized List<Acquisition> firstAdvisoryLocks() {
        return advisory.values().stream()
                .filter(Acquisition::needsAdvisoryLock)
                .distinct()
                .limit(AdvisoryLocks.KEYS_MAX)
                .toList();
    }

    /** Registers a completion that skips the idle locks. Of those that end together, the latest has skipped all that the others have. */
    synchronized long skippedBy(Completion completion) {
        Set<Object> outcomes = new HashSet<>();
        pending.removeIf(each -> !outcomes.add(each.completion().outcome()));
        pending.add(0, new Pending(completion, ++count));
        return count;
    }

    /** Afterwards, no further lock joins the completion with this number. */
    synchronized void completed(long number, boolean hasWritten) {
        pending.removeIf(each -> each.number() == number);
        written = hasWritten ? Math.max(written, number) : written;
    }

    private boolean beginIdling(LockHandle handle) {
        AnnotatedLock lock = retained.get(handle);
        if (lock == null || lock.isRunning() || !watch.add(handle)) {
            return false;
        }
        Idle entry = idle.computeIfAbsent(handle, any -> new Idle(lock, ++count));
        for (Acquisition each : Acquisition.of(handle)) {
            if (lock.failsWhenLost() && each.needsAdvisoryLock()) {
                advisory.put(sortKey(each, entry), each);
            }
        }
        return true;
    }

    private boolean endIdling(LockHandle handle) {
        Idle entry = idle.remove(handle);
        if (entry == null) {
            return false;
        }
        Acquisition.of(handle).forEach(each -> advisory.remove(sortKey(each, entry)));
        if (written > entry.number()) {
            entry.lock().written();
        }
        for (Pending each : pending) {
            if (each.number() > entry.number()) {
                each.completion().keep(entry.lock());
            }
        }
        return true;
    }

    private static String sortKey(Acquisition acquisition, Idle entry) {
        return acquisition.key().id() + '\0' + entry.number();
    }
}
