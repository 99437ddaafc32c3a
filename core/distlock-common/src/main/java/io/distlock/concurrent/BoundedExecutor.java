package io.distlock.concurrent;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs a limited number of tasks at a time on the threads of a pool that others can share, and queues further ones. A fixed thread pool would
 * instead start a thread for each task until it is full, even while its other threads are idle.
 *
 * <p>Shutting the pool down interrupts the running tasks. Thread-safe: guarded by itself.
 */
public class BoundedExecutor extends AbstractExecutorService {

    private final ExecutorService pool;
    private final int runningMax;
    private final int queuedMax;
    private final Queue<Runnable> queued = new ArrayDeque<>();
    private final CountDownLatch terminated = new CountDownLatch(1);
    private int running;
    private boolean isShutdown;

    /** The pool must not queue tasks; see {@link #onDemand}. */
    public BoundedExecutor(ExecutorService pool, int runningMax, int queuedMax) {
        this.pool = pool;
        this.runningMax = runningMax;
        this.queuedMax = queuedMax;
    }

    /** Returns a pool that starts a thread only if none is idle. Its users limit its size. */
    public static ExecutorService onDemand(ThreadFactory threads, Duration idleTimeout) {
        return new ThreadPoolExecutor(
                0, Integer.MAX_VALUE, idleTimeout.toNanos(), TimeUnit.NANOSECONDS, new SynchronousQueue<>(), threads);
    }

    @Override
    public void execute(Runnable task) {
        synchronized (this) {
            if (isShutdown) {
                throw new RejectedExecutionException("The executor has been shut down");
            }
            if (running == runningMax) {
                if (queued.size() == queuedMax) {
                    throw new RejectedExecutionException(
                            "%d tasks are running and %d are queued, which is the limit".formatted(running, queuedMax));
                }
                queued.add(task);
                return;
            }
            running++;
        }
        try {
            pool.execute(() -> work(task));
        } catch (RuntimeException | Error e) {
            leave();
            throw e;
        }
    }

    private void work(Runnable first) {
        for (Runnable task = first; task != null; task = next()) {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                // As a thread pool does, but the queued tasks still need this thread.
                Thread thread = Thread.currentThread();
                thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
            }
        }
    }

    private synchronized @Nullable Runnable next() {
        var unused = Thread.interrupted(); // the cancellation of a task must not reach the next one
        Runnable task = queued.poll();
        if (task == null) {
            leave();
        }
        return task;
    }

    private synchronized void leave() {
        if (--running == 0 && isShutdown) {
            terminated.countDown();
        }
    }

    @Override
    public synchronized void shutdown() {
        isShutdown = true;
        if (running == 0) {
            terminated.countDown();
        }
    }

    /** Drops the queued tasks. Call it before the pool is shut down. */
    @Override
    public synchronized List<Runnable> shutdownNow() {
        shutdown();
        List<Runnable> dropped = new ArrayList<>(queued);
        queued.clear();
        return dropped;
    }

    @Override
    public synchronized boolean isShutdown() {
        return isShutdown;
    }

    @Override
    public boolean isTerminated() {
        return terminated.getCount() == 0;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return terminated.await(timeout, unit);
    }
}
