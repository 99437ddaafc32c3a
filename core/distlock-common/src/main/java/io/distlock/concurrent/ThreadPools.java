package io.distlock.concurrent;

import java.time.Duration;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Creates the executors of distlock. Stateless. */
public final class ThreadPools {

    private ThreadPools() {}

    /** Returns a timer that drops a task as soon as it is cancelled. */
    public static ScheduledThreadPoolExecutor timer(int size, ThreadFactory threads) {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(size, threads);
        timer.setRemoveOnCancelPolicy(true);
        return timer;
    }

    /** Returns a pool whose threads end when they are idle. Its users bound its queue. */
    public static ThreadPoolExecutor shrinking(int size, Duration idleTimeout, ThreadFactory threads) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                size, size, idleTimeout.toNanos(), TimeUnit.NANOSECONDS, new LinkedBlockingQueue<>(), threads);
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }
}
