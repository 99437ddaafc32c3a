package io.distlock.lock.interceptor.call;

import io.distlock.lock.LockContext;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The unfinished stages that exclusive calls have returned inside a transaction. That keeps their lock bound, so a later call of its thread
 * would reenter the lock and run beside them. Thread-safe.
 */
public final class UnfinishedStages {

    private record Slot(Thread thread, LockKey key) {}

    private final Map<Slot, CompletableFuture<?>> ends = new ConcurrentHashMap<>();
    private final AnnotatedLocks annotatedLocks;

    UnfinishedStages(AnnotatedLocks annotatedLocks) {
        this.annotatedLocks = annotatedLocks;
    }

    /** Records work of this thread, whose {@code end} must complete normally even if the work fails. */
    public void add(AnnotatedLock lock, CompletableFuture<?> end) {
        if (!lock.isExclusive()) {
            return;
        }
        for (LockKey key : lock.handle().keys()) {
            Slot slot = new Slot(Thread.currentThread(), key);
            CompletableFuture<?> all = ends.compute(
                    slot, (same, earlier) -> earlier == null ? end : CompletableFuture.allOf(earlier, end));
            var unused = all.thenRun(() -> ends.remove(slot, all));
        }
    }

    /** Whether this thread's request has to wait for one. */
    public boolean precede(LockRequest request) {
        return !before(request).isEmpty();
    }

    /** Returns false if one is still unfinished after the wait time, or if the thread is interrupted. */
    public boolean await(LockRequest request, Duration waitTime) {
        try {
            CompletableFuture.allOf(before(request).toArray(CompletableFuture<?>[]::new))
                    .get(TimeUnit.NANOSECONDS.convert(waitTime), TimeUnit.NANOSECONDS);
            return true;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException | TimeoutException unfinished) {
            return false;
        }
    }

    private List<CompletableFuture<?>> before(LockRequest request) {
        if (ends.isEmpty()) {
            return List.of();
        }
        return request.keys().stream()
                .filter(this::isOnlyKept)
                .<CompletableFuture<?>>map(key -> ends.get(new Slot(Thread.currentThread(), key)))
                .filter(Objects::nonNull)
                .toList();
    }

    /** Inside a running call or a bound handle, a request reenters the lock as it does without a transaction. */
    private boolean isOnlyKept(LockKey key) {
        List<LockHandle> handles = LockContext.current().handles(key);
        return !handles.isEmpty()
                && handles.stream().allMatch(each -> annotatedLocks.contains(each) && !annotatedLocks.isRunning(each));
    }
}
