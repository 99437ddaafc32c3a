package io.distlock.benchmarks.aged;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Instances that take turns to commit 200 messages a second, and deliver them to a broker in memory.
 *
 * @param hasFewKeys whether there are seven keys, instead of one per message
 */
record MessageLoad(int instanceCount, boolean isOrdered, boolean hasFewKeys) {

    static final int RATE = 200;
    static final int FEW_KEYS = 7;

    private static final Duration DRAIN_LIMIT = Duration.ofMinutes(1);

    record Delays(Duration median, Duration percentile99, boolean isComplete, boolean isInOrder) {

        boolean isCorrect() {
            return isComplete && isInOrder;
        }

        String text() {
            return String.format(
                    Locale.ROOT,
                    "median %,.1f ms, 99%% within %,.1f ms%s%s",
                    median.toNanos() / 1e6,
                    percentile99.toNanos() / 1e6,
                    isComplete ? "" : "; some are still undelivered",
                    isInOrder ? "" : "; some are out of order");
        }
    }

    /** A delay counts from the time at which the message was due to be sent, so a slow commit hides nothing. */
    Delays measure(Database database, int warmUpSeconds, int seconds) throws Exception {
        int ignored = warmUpSeconds * RATE;
        int total = ignored + seconds * RATE;
        long gap = TimeUnit.SECONDS.toNanos(1) / RATE;
        Arrivals arrivals = new Arrivals(total);
        List<Instance> instances = new ArrayList<>();
        while (instances.size() < instanceCount) {
            instances.add(new Instance(database, isOrdered, arrivals));
        }
        instances.forEach(Instance::start);
        try {
            long start = System.nanoTime();
            for (int number = 0; number < total; number++) {
                if (number == ignored) { // a cold JVM falls behind the schedule
                    start = System.nanoTime() - number * gap;
                }
                TimeUnit.NANOSECONDS.sleep(start + number * gap - System.nanoTime());
                instances.get(number % instanceCount).commit(hasFewKeys ? number % FEW_KEYS : number, number);
            }
            boolean isComplete = arrivals.awaitAll(DRAIN_LIMIT);
            List<Duration> delays = new ArrayList<>();
            for (int number = ignored; number < total; number++) {
                delays.add(Duration.ofNanos(arrivals.nanosOf(number) - start - number * gap));
            }
            Collections.sort(delays);
            return new Delays(
                    delays.get(delays.size() / 2),
                    delays.get(delays.size() * 99 / 100),
                    isComplete,
                    !isOrdered || arrivals.isInOrder());
        } finally {
            for (Instance instance : instances) {
                instance.stop();
            }
        }
    }
}
