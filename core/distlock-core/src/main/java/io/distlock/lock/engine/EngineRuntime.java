package io.distlock.lock.engine;

import io.distlock.concurrent.DaemonThreads;
import io.distlock.concurrent.ThreadPools;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Time, threads and randomness of an engine, which a simulation replaces.
 *
 * @param timer runs the engine's own short tasks
 * @param nanoTime monotonic clock, nanoseconds; all leases and waits are measured with it
 * @param wallClock for display only
 * @param callbacks runs what users gave: continuations of asynchronous acquisitions, lost-lock listeners
 * @param random source of owner tokens; must be unguessable in production
 */
public record EngineRuntime(
        ScheduledExecutorService timer,
        LongSupplier nanoTime,
        InstantSource wallClock,
        Executor callbacks,
        RandomGenerator random) {

    private static final int CALLBACK_THREADS_MAX = 32;

    /** Real time, one timer thread and up to 32 callback threads, all daemons that end when idle or with the engine. */
    static EngineRuntime system() {
        ScheduledExecutorService timer = ThreadPools.timer(1, DaemonThreads.numbered("distlock-timer-"));
        // its queue holds at most a completion for each waiter and a message for each holder, which are bounded
        Executor callbacks = ThreadPools.shrinking(
                CALLBACK_THREADS_MAX, Duration.ofSeconds(10), DaemonThreads.numbered("distlock-callback-"));
        return new EngineRuntime(timer, System::nanoTime, InstantSource.system(), callbacks, new SecureRandom());
    }

    void shutdown() {
        timer.shutdown();
        if (callbacks instanceof ExecutorService service) {
            service.shutdown();
        }
    }
}
