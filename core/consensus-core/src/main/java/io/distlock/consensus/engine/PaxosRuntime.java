package io.distlock.consensus.engine;

import io.distlock.concurrent.DaemonThreads;
import io.distlock.concurrent.ThreadPools;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Time, threads and randomness of the registers, which a simulation replaces, and who listens.
 *
 * @param timer runs short tasks of the protocol
 * @param nanoTime monotonic clock, nanoseconds
 * @param callbacks completes the stages that users were given
 * @param random source of the ids of proposers, incarnations and requests, and of jitter; must not repeat itself after a restart
 * @param listener hears what the registers do
 */
public record PaxosRuntime(
        ScheduledExecutorService timer,
        LongSupplier nanoTime,
        Executor callbacks,
        RandomGenerator random,
        PaxosListener listener) {

    private static final int CALLBACK_THREADS_MAX = 16;

    /** Without a listener. */
    public PaxosRuntime(
            ScheduledExecutorService timer, LongSupplier nanoTime, Executor callbacks, RandomGenerator random) {
        this(timer, nanoTime, callbacks, random, PaxosListener.NONE);
    }

    /** Real time, one timer thread and up to 16 callback threads, all daemons. The caller shuts it down. */
    public static PaxosRuntime system() {
        ScheduledExecutorService timer = ThreadPools.timer(1, DaemonThreads.numbered("distlock-paxos-timer-"));
        // its queue holds at most a completion for each operation, which are bounded
        Executor callbacks = ThreadPools.shrinking(
                CALLBACK_THREADS_MAX, Duration.ofSeconds(10), DaemonThreads.numbered("distlock-paxos-callback-"));
        return new PaxosRuntime(timer, System::nanoTime, callbacks, new SecureRandom());
    }

    public PaxosRuntime withListener(PaxosListener newListener) {
        return new PaxosRuntime(timer, nanoTime, callbacks, random, newListener);
    }

    /** Ends the threads of {@link #system()}. */
    public void shutdown() {
        timer.shutdown();
        if (callbacks instanceof ExecutorService service) {
            service.shutdown();
        }
    }

    /** A positive number of 63 random bits. */
    long randomId() {
        return Math.max(1, random.nextLong() & Long.MAX_VALUE);
    }

    /** Random text of 13 letters and digits. */
    String randomText() {
        return Long.toString(randomId(), Character.MAX_RADIX);
    }
}
