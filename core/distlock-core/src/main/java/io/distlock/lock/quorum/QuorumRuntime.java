package io.distlock.lock.quorum;

import io.distlock.concurrent.DaemonThreads;
import io.distlock.concurrent.ThreadPools;
import java.time.InstantSource;
import java.util.Random;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Time and randomness of a store, which a simulation replaces.
 *
 * @param timer looks after locks whose holders may be dead
 * @param nanoTime monotonic clock, nanoseconds; what was seen is measured with it
 * @param wallClock for display only
 * @param random source of jitter; thread-safe
 */
public record QuorumRuntime(
        ScheduledExecutorService timer, LongSupplier nanoTime, InstantSource wallClock, RandomGenerator random) {

    /** Real time, and one daemon thread. */
    static QuorumRuntime system() {
        ScheduledExecutorService timer = ThreadPools.timer(1, DaemonThreads.named("distlock-quorum-timer"));
        return new QuorumRuntime(timer, System::nanoTime, InstantSource.system(), new Random());
    }
}
