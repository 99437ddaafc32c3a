package io.distlock.txn.log.jdbc;

import io.distlock.concurrent.BoundedExecutor;
import io.distlock.concurrent.DaemonThreads;
import io.distlock.concurrent.ThreadPools;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Time, threads and randomness of a log.
 *
 * @param workers runs the steps, which block
 * @param heart runs the renewals, so that no crowd of steps keeps them waiting
 * @param timer watches time-outs; its tasks do not block
 * @param nanoTime monotonic clock
 * @param wallClock for display only
 * @param random source of identities
 * @param owned what ends with the log
 */
record JdbcRuntime(
        Executor workers,
        Executor heart,
        ScheduledExecutorService timer,
        LongSupplier nanoTime,
        InstantSource wallClock,
        RandomGenerator random,
        List<ExecutorService> owned) {

    private static final String THREAD_NAME = "distlock-txn-jdbc";
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(10);

    /** Real time, and daemon threads of which those that run steps end when they are idle. */
    static JdbcRuntime system(JdbcDecisionLogOptions options) {
        ExecutorService pool = BoundedExecutor.onDemand(threads(""), IDLE_TIMEOUT);
        ExecutorService workers = new BoundedExecutor(pool, options.threads(), options.queueSize());
        ThreadPoolExecutor heart = new ThreadPoolExecutor(
                1, 1, IDLE_TIMEOUT.toSeconds(), TimeUnit.SECONDS, new LinkedBlockingQueue<>(1), threads("-heart"));
        heart.allowCoreThreadTimeOut(true);
        ScheduledExecutorService timer = ThreadPools.timer(1, threads("-timer"));
        return new JdbcRuntime(
                workers,
                heart,
                timer,
                System::nanoTime,
                InstantSource.system(),
                new SecureRandom(),
                List.of(workers, pool, heart, timer));
    }

    /** Ends what is owned; steps that still run are interrupted and waited for. */
    void shutdown(Duration limit) {
        owned.forEach(ExecutorService::shutdownNow);
        long deadline = nanoTime.getAsLong() + limit.toNanos();
        try {
            for (ExecutorService service : owned) {
                service.awaitTermination(deadline - nanoTime.getAsLong(), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static ThreadFactory threads(String name) {

        return DaemonThreads.numbered(THREAD_NAME + name + "-").withoutThreadLocals();
    }
}
