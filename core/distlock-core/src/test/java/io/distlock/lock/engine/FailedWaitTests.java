package io.distlock.lock.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.TestTimeout;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockRequest;
import io.distlock.lock.memory.MemoryLockStore;
import io.distlock.lock.semaphore.DistributedSemaphore;
import io.distlock.lock.semaphore.Permit;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A wait that ends with an unexpected exception leaves no waiter behind, whose grant nobody would release. */
class FailedWaitTests {

    private final MemoryLockStore store = MemoryLockStore.create();
    private final LockEngine locks = LockEngine.start(store);
    private final LockRequest request = CommonPoolCalls.request("stock");
    private final ForkJoinPool pool = new FailingPool();

    @AfterEach
    void stop() {
        pool.shutdownNow();
        locks.close();
        store.close();
    }

    @Test
    void lockGoesToTheNextCaller() {
        LockHandle holder = locks.acquireAsync(request).toCompletableFuture().join();

        failWhileWaiting(() -> locks.acquire(request));
        holder.close();

        locks.acquire(request).close();
    }

    @Test
    void permitGoesToTheNextCaller() {
        DistributedSemaphore semaphore = DistributedSemaphore.create(locks, request, 1);
        Permit holder = semaphore.acquire();

        failWhileWaiting(semaphore::acquire);
        holder.close();

        semaphore.acquire().close();
    }

    private void failWhileWaiting(Runnable wait) {
        assertThat(CompletableFuture.runAsync(wait, pool))
                .failsWithin(TestTimeout.LIMIT)
                .withThrowableThat()
                .withMessageContaining("cannot block");
    }

    /** Fails every wait of its workers, because a wait first asks for the size of the pool. */
    private static final class FailingPool extends ForkJoinPool {

        FailingPool() {
            super(2);
        }

        @Override
        public int getPoolSize() {
            throw new IllegalStateException("cannot block");
        }
    }
}
