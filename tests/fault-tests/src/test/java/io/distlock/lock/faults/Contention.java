package io.distlock.lock.faults;

import io.distlock.lock.DistributedLockException;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Threads that take one lock again and again, hold it for a moment and count. Immutable. */
record Contention(LockManager locks, LockRequest request, Duration hold, Duration warmUp, Duration time) {

    /**
     * Runs the threads and returns what each of them got after the warm-up.
     *
     * @param warmedUp called when the measurement begins
     * @param stop ends the measurement before its time
     */
    List<Share> run(int threads, ThreadFactory factory, Runnable warmedUp, CountDownLatch stop) {
        AtomicReference<Phase> phase = new AtomicReference<>(Phase.WARM_UP);
        List<Counting> counting = IntStream.range(0, threads)
                .mapToObj(number -> new Counting(number, phase::get))
                .toList();
        List<Thread> running = counting.stream().map(factory::newThread).toList();
        running.forEach(Thread::start);
        await(stop, warmUp);
        phase.set(Phase.MEASUREMENT);
        warmedUp.run();
        await(stop, time);
        phase.set(Phase.END);
        running.forEach(Contention::join);
        return counting.stream().map(Counting::share).toList();
    }

    private static void await(CountDownLatch stop, Duration limit) {
        try {
            var unused = stop.await(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void join(Thread thread) {
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private enum Phase {
        WARM_UP,
        MEASUREMENT,
        END
    }

    /**
     * What one thread got.
     *
     * @param grants when it got the lock, by {@link System#nanoTime()}
     * @param waitMaxNanos its longest wait
     * @param heldNanos how long it had the lock in sum
     */
    record Share(int thread, List<Long> grants, long waitMaxNanos, long heldNanos, long failures) {}

    private final class Counting implements Runnable {

        private final int number;
        private final Supplier<Phase> phase;
        private final List<Long> grants = new ArrayList<>();
        private long waitMaxNanos;
        private long heldNanos;
        private long failures;

        Counting(int number, Supplier<Phase> phase) {
            this.number = number;
            this.phase = phase;
        }

        @Override
        public void run() {
            for (Phase askedIn = phase.get(); askedIn != Phase.END; askedIn = phase.get()) {
                long asked = System.nanoTime();
                try (LockHandle handle = locks.acquire(request)) {
                    long acquired = System.nanoTime();
                    LockSupport.parkNanos(hold.toNanos());
                    if (askedIn == Phase.MEASUREMENT && phase.get() == Phase.MEASUREMENT) {
                        grants.add(acquired);
                        waitMaxNanos = Math.max(waitMaxNanos, acquired - asked);
                        heldNanos += System.nanoTime() - acquired;
                    }
                } catch (DistributedLockException e) {
                    failures++;
                }
            }
        }

        /** To be called after the thread has ended. */
        Share share() {
            return new Share(number, grants, waitMaxNanos, heldNanos, failures);
        }
    }
}
