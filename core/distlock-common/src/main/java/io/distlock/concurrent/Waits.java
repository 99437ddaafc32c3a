package io.distlock.concurrent;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Replaces {@link CompletableFuture#get} and {@link CompletableFuture#join}, with the same results and exceptions. On a worker of the
 * common pool, those methods run queued tasks, which inherit the locks and the transaction of the waiting thread. They also fail when the
 * pool has no spare thread left. These methods do neither.
 */
public final class Waits {

    /** Half of the common pool's limit. The rest stays available to the application's own waits, which would fail without it. */
    private static final int SPARE_THREADS_MAX = 128;

    private static final long FOREVER = Long.MAX_VALUE;

    private Waits() {}

    /** Waits without a time limit. An interrupt does not end the wait, and its flag is set again. */
    public static <T extends @Nullable Object> T join(CompletionStage<T> stage) {
        CompletableFuture<T> future = stage.toCompletableFuture();
        boolean interrupted = false;
        while (!future.isDone()) {
            try {
                await(future, FOREVER);
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return future.join();
    }

    /** Waits without a time limit. */
    public static <T extends @Nullable Object> T get(CompletionStage<T> stage)
            throws InterruptedException, ExecutionException {
        CompletableFuture<T> future = stage.toCompletableFuture();
        await(future, FOREVER);
        return future.get();
    }

    /** Waits at most this long. */
    public static <T extends @Nullable Object> T get(CompletionStage<T> stage, Duration timeout)
            throws InterruptedException, ExecutionException, TimeoutException {
        CompletableFuture<T> future = stage.toCompletableFuture();
        await(future, TimeUnit.NANOSECONDS.convert(timeout));
        if (!future.isDone()) {
            throw new TimeoutException();
        }
        return future.get();
    }

    private static void await(CompletableFuture<?> future, long nanos) throws InterruptedException {
        if (future.isDone()) {
            return;
        }
        CountDownLatch done = new CountDownLatch(1);
        var unused = future.whenComplete((value, failure) -> done.countDown());
        Blocker blocker = new Blocker(done, nanos);
        ForkJoinPool pool = ForkJoinTask.getPool();
        if (pool == null || pool.getPoolSize() >= pool.getParallelism() + SPARE_THREADS_MAX) {
            blocker.block();
            return;
        }
        try {
            // The pool adds a spare thread, because the result may depend on one of its queued tasks.
            ForkJoinPool.managedBlock(blocker);
        } catch (RejectedExecutionException noSpareThread) {
            blocker.block();
        }
    }

    private record Blocker(CountDownLatch done, long nanos) implements ForkJoinPool.ManagedBlocker {

        @Override
        public boolean block() throws InterruptedException {
            var unused = done.await(nanos, TimeUnit.NANOSECONDS);
            return true;
        }

        @Override
        public boolean isReleasable() {
            return done.getCount() == 0;
        }
    }
}
