package io.distlock.lock.autoconfigure;

import io.distlock.lock.LockHandle;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockRequest;
import io.distlock.lock.engine.PlainLockManager;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Remembers requests; never gets a lock. */
public final class FakeLockManager implements PlainLockManager {

    private final List<LockRequest> requests = new ArrayList<>();

    @Override
    public Optional<LockHandle> tryAcquire(LockRequest request) {
        requests.add(request);
        return Optional.empty();
    }

    @Override
    public boolean isLocked(LockKey key) {
        return true;
    }

    @Override
    public LockHandle acquire(LockRequest request) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<LockHandle> acquireAsync(LockRequest request) {
        requests.add(request);
        return new CompletableFuture<>();
    }

    LockRequest last() {
        return requests.get(requests.size() - 1);
    }
}
