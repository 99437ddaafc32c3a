package io.distlock.lock.engine;

import io.distlock.lock.LockContext;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A manager that ignores transactions: {@link #call} acquires a handle, and releases it when the action's work ends. It suits an engine, its
 * decorators and fakes. A decorator of the auto-configured bean implements {@link LockManager} instead, and delegates {@code call}.
 */
public interface PlainLockManager extends LockManager {

    /** Blocks, but otherwise acts as {@link #acquireAsync}: the caller's transaction and sessions are not involved. */
    default LockHandle acquireDetached(LockRequest request) {
        return acquire(request);
    }

    @Override
    default <T extends @Nullable Object, E extends Exception> T call(LockRequest request, LockedCallable<T, E> action)
            throws E {
        LockHandle handle = acquire(request);
        AtomicBoolean isKept = new AtomicBoolean();
        try (LockContext.Scope scope = handle.bind()) {
            T result = action.call();
            handle.requireValid();
            return ActionResults.follow(request.key(), action, result, ActionResults.DEFAULT_PROBLEMS, work -> {
                isKept.set(true);
                return releaseAfter(work, handle);
            });
        } finally {
            if (!isKept.get()) {
                handle.close();
            }
        }
    }

    /** Returns the outcome of the work, or the loss of its lock. */
    private static CompletableFuture<?> releaseAfter(CompletionStage<?> work, LockHandle handle) {
        HoldLimit.extend(handle); // the work can outlast a call whose lock it has reentered
        CompletableFuture<@Nullable Object> outcome = new CompletableFuture<>();
        work.whenComplete((value, failure) -> {
            Throwable thrown = failure;
            try {
                handle.requireValid();
            } catch (RuntimeException invalid) {
                thrown = failure == null ? invalid : failure;
            }
            handle.releaseAsync();
            if (thrown == null) {
                outcome.complete(value);
            } else {
                outcome.completeExceptionally(thrown);
            }
        });
        return outcome;
    }
}
