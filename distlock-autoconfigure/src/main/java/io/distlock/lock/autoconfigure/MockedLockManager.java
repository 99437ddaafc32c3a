package io.distlock.lock.autoconfigure;

import io.distlock.lock.LockHandle;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import io.distlock.lock.engine.PlainLockManager;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Lets annotated methods run in a test that has replaced the lock manager by a mock, as {@code @Transactional} ones do beside a mocked
 * transaction manager. Where nobody has told the mock what to answer, it answers null, and the lock is taken in memory.
 *
 * @param memory takes locks in memory
 */
record MockedLockManager(LockManager mock, LockManager memory) implements PlainLockManager {

    private static final String MOCK_CLASS = "$MockitoMock$";

    /** True in tests only: Mockito makes a class for each type that it mocks. */
    static boolean isMock(LockManager manager) {
        return manager.getClass().getName().contains(MOCK_CLASS);
    }

    @Override
    public Optional<LockHandle> tryAcquire(LockRequest request) {
        return Optional.ofNullable(mock.tryAcquire(request)).orElseGet(() -> memory.tryAcquire(request));
    }

    @Override
    public boolean isLocked(LockKey key) {
        return mock.isLocked(key);
    }

    @Override
    public LockHandle acquire(LockRequest request) {
        return Optional.ofNullable(mock.acquire(request)).orElseGet(() -> memory.acquire(request));
    }

    @Override
    public CompletionStage<LockHandle> acquireAsync(LockRequest request) {
        CompletionStage<LockHandle> answer = mock.acquireAsync(request);
        return answer == null
                ? memory.acquireAsync(request)
                : answer.thenCompose(handle ->
                        handle == null ? memory.acquireAsync(request) : CompletableFuture.completedFuture(handle));
    }
}
