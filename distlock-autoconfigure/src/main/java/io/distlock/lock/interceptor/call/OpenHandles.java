package io.distlock.lock.interceptor.call;

import io.distlock.lock.LockHandle;
import io.distlock.lock.LockKey;
import io.distlock.lock.engine.Acquisition;
import io.distlock.lock.engine.LossWatch;
import io.distlock.lock.interceptor.database.AdvisoryLocks;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The handles that cover the transactions which their thread begins, whether or not they are bound. A handle stops doing so when it is
 * closed or bound to another thread, or when its {@linkplain #beginTask task} ends. A lost one also stops after one lease, or when the
 * thread gets another such handle with all its keys. It does not cover work under exclusive calls that hold all its keys.
 *
 * <p>A thread can hold thousands, so a transaction takes only the latest into its {@link KeptHandles}, and one watch rules out the loss of
 * the others. Thread-safe.
 */
public final class OpenHandles {

    /** Leaves half of a transaction's advisory locks to the other forms of lock. */
    private static final int LATEST = AdvisoryLocks.KEYS_MAX / 2;

    /** @param number orders acquisitions and the beginnings of tasks */
    private record Open(long number, LockHandle handle) {

        boolean isExpired() {
            return Acquisition.of(handle).stream().anyMatch(Acquisition::isLostForALease);
        }
    }

    @SuppressWarnings("ThreadLocalUsage") // each application has its own
    private final ThreadLocal<@Nullable OfThread> ofThread = new ThreadLocal<>();

    private final AtomicLong count = new AtomicLong();
    private final KeptHandles kept;
    private final Predicate<LockKey> isHeldByCall;

    OpenHandles(KeptHandles kept, Predicate<LockKey> isHeldByCall) {
        this.kept = kept;
        this.isHeldByCall = isHeldByCall;
    }

    /**
     * Marks the beginning of a request or scheduled run on a pooled thread.
     *
     * @return the action for its end, after which the handles that it has left open cover nothing; it has no effect on another thread
     */
    public Runnable beginTask() {
        Thread thread = Thread.currentThread();
        long before = count.get();
        return () -> {
            OfThread handles = ofThread.get();
            if (handles != null && thread.equals(Thread.currentThread())) {
                handles.removeAfter(before);
                removeIfEmpty(handles);
            }
        };
    }

    /**
     * Checks the handles that were open when a transaction began, but too old for it to keep.
     *
     * @throws io.distlock.lock.LockLostException if one of them is lost
     */
    public void requireOlderNotLost() {
        OfThread handles = ofThread.get();
        if (handles != null) {
            handles.olderLost().stream().filter(this::applies).forEach(LockHandle::requireValid);
        }
    }

    /** Whether this thread may have any. */
    public boolean arePresent() {
        return ofThread.get() != null;
    }

    /**
     * Adds a handle in place of the lost ones whose keys it has, as for a leader that campaigns after its loss.
     *
     * @param own the acquisition of the handle with which the cover ends
     */
    void add(LockHandle handle, Acquisition own) {
        OfThread present = current();
        OfThread handles = present == null ? new OfThread() : present;
        Open open = new Open(count.incrementAndGet(), handle);
        handles.removeLostWithin(handle.keys());
        handles.add(open);
        ofThread.set(handles);
        own.onLeave(() -> {
            handles.remove(open);
            removeIfEmpty(handles);
        });
    }

    /** Returns the handles to keep for a transaction that has just begun. */
    List<LockHandle> latest() {
        OfThread handles = current();
        return handles == null
                ? List.of()
                : handles.latest().stream().filter(this::applies).toList();
    }

    private boolean applies(LockHandle handle) {
        return handle.isValid() || !handle.keys().stream().allMatch(isHeldByCall);
    }

    private @Nullable OfThread current() {
        OfThread handles = ofThread.get();
        if (handles != null && !kept.arePresent()) { // an open transaction still has to learn of a loss
            handles.removeExpired();
            removeIfEmpty(handles);
        }
        return ofThread.get();
    }

    private void removeIfEmpty(OfThread handles) {
        if (handles.isEmpty() && handles.equals(ofThread.get())) {
            ofThread.remove();
        }
    }

    /** Thread-safe, because any thread can close a handle: all fields are guarded by this. */
    private static final class OfThread {

        private final NavigableMap<Long, Open> all = new TreeMap<>();
        private final NavigableMap<Long, Open> lost = new TreeMap<>();

        /** Watches those that are not in {@link #lost}. */
        private LossWatch watch = new LossWatch();

        /** The highest number that a transaction has left out. */
        private long older;

        synchronized void add(Open open) {
            all.put(open.number(), open);
            watch.add(open.handle());
        }

        synchronized void remove(Open open) {
            all.remove(open.number());
            lost.remove(open.number());
            if (all.isEmpty()) {
                watch = new LossWatch();
            }
        }

        synchronized void removeLostWithin(List<LockKey> keys) {
            findLosses();
            lost.values().stream()
                    .filter(open -> keys.containsAll(open.handle().keys()))
                    .toList()
                    .forEach(this::remove);
        }

        synchronized void removeAfter(long number) {
            List.copyOf(all.tailMap(number, false).values()).forEach(this::remove);
        }

        /** Stops at the first that has not expired, which fails a transaction in any case. */
        synchronized void removeExpired() {
            findLosses();
            while (!lost.isEmpty() && lost.firstEntry().getValue().isExpired()) {
                remove(lost.firstEntry().getValue());
            }
        }

        synchronized List<LockHandle> latest() {
            List<LockHandle> latest = new ArrayList<>();
            for (Open open : all.descendingMap().values()) {
                if (latest.size() == LATEST) {
                    older = Math.max(older, open.number());
                    break;
                }
                latest.add(0, open.handle());
            }
            return latest;
        }

        synchronized List<LockHandle> olderLost() {
            findLosses();
            return lost.headMap(older, true).values().stream().map(Open::handle).toList();
        }

        synchronized boolean isEmpty() {
            return all.isEmpty();
        }

        private void findLosses() {
            if (!watch.mayHaveLoss()) {
                return;
            }
            watch = new LossWatch();
            for (Open open : List.copyOf(all.values())) { // a listener of the loss can close one
                if (open.handle().isValid()) {
                    watch.add(open.handle());
                } else if (all.containsKey(open.number())) {
                    lost.put(open.number(), open);
                }
            }
        }
    }
}
