package io.distlock.lock.engine;

import io.distlock.lock.LockContext;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import org.jspecify.annotations.Nullable;

/**
 * A manager that ignores transactions: {@link #call} acquires a handle, and releases it when the action returns. It suits an engine, its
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
        try (LockHandle handle = acquire(request);
                LockContext.Scope scope = handle.bind()) {
            T result = action.call();
            handle.requireValid();
            return result;
        }
    }
}
