package io.distlock.benchmarks.messages;

import io.distlock.benchmarks.measure.Reading;
import io.distlock.benchmarks.measure.Throughput;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;

/** The measurements. An event counts as delivered once the consumer has it, and the outbox has recorded that. Confined to one thread. */
final class Workloads {

    static final int THREADS = 16;

    /** The load pauses while so many events are undelivered, so that a rate is one that delivery can sustain. */
    private static final int UNDELIVERED_MAX = 2000;

    private static final Duration LATENCY_PAUSE = Duration.ofMillis(10);
    private static final int EVENTS_PER_IMPORT = 1000;
    private static final int HEAP_SAMPLES = 3;

    /**
     * What it took to drain a backlog.
     *
     * @param heapBytes the highest sample of this process's live heap
     */
    record Drain(Reading rate, long heapBytes) {}

    private final Shops shops;
    private final Receiver receiver;

    Workloads(Shops shops, Receiver receiver) {
        this.shops = shops;
        this.receiver = receiver;
    }

    /** Returns the events per second. */
    Reading sustain(Shop shop, int threads, Duration length) throws Exception {
        Series series = receiver.newSeries();
        long start = System.nanoTime();
        var unused = new Throughput(1, threads, (client, thread) -> {
                    series.awaitMissing(UNDELIVERED_MAX);
                    shop.order(series);
                })
                .take(length);
        shop.awaitDelivery(series);
        return rate(series, start);
    }

    /** Returns the median microseconds from the call to the consumer, at up to 100 orders per second. */
    Reading latency(Shop shop, Duration length) throws InterruptedException {
        Series series = receiver.newSeries();
        List<Long> nanos = new ArrayList<>();
        for (long start = System.nanoTime(); System.nanoTime() - start < length.toNanos(); ) {
            long call = System.nanoTime();
            shop.order(series);
            series.awaitMissing(0);
            nanos.add(series.lastArrivalNanos() - call);
            LockSupport.parkNanos(LATENCY_PAUSE.toNanos());
        }
        shop.awaitDelivery(series);
        Collections.sort(nanos);
        return new Reading(nanos.get(nanos.size() / 2) / 1e3, nanos.size(), 1);
    }

    /** Returns the events per second for orders that do not wait for delivery. */
    Reading burst(Shop shop, int orders) throws Exception {
        Series series = receiver.newSeries();
        long start = System.nanoTime();
        concurrently(THREADS, orders, () -> shop.order(series));
        shop.awaitDelivery(series);
        return rate(series, start);
    }

    /** Returns the events per second of a new instance, from its first event, for orders that were stored in an outage. */
    Reading backlog(Contender contender, int orders) throws Exception {
        Series series = receiver.newSeries();
        try (Shop shop = shops.withoutBroker(contender)) {
            concurrently(THREADS, orders, () -> shop.order(series));
        }
        try (Shop shop = shops.withNearBroker(contender)) {
            shop.awaitDelivery(series);
            return rate(series, series.firstArrivalNanos());
        }
    }

    /** As {@link #backlog} for distlock and large transactions. The pauses for sampling the heap do not count. */
    Drain drain(int events) throws Exception {
        Series series = receiver.newSeries();
        try (Shop shop = shops.withoutBroker(Contender.DISTLOCK)) {
            concurrently(2, events / EVENTS_PER_IMPORT, () -> shop.publish(series, EVENTS_PER_IMPORT));
        }
        try (Shop shop = shops.withNearBroker(Contender.DISTLOCK)) {
            MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
            long heapBytes = 0;
            long pausedNanos = 0;
            for (int left = HEAP_SAMPLES; left > 0; left--) {
                series.awaitMissing(series.size() / (HEAP_SAMPLES + 1) * left);
                long pause = System.nanoTime();
                memory.gc();
                heapBytes = Math.max(heapBytes, memory.getHeapMemoryUsage().getUsed());
                pausedNanos += System.nanoTime() - pause;
            }
            shop.awaitDelivery(series);
            return new Drain(rate(series, series.firstArrivalNanos() + pausedNanos), heapBytes);
        }
    }

    private static Reading rate(Series series, long startNanos) {
        return new Reading(series.size() * 1e9 / (System.nanoTime() - startNanos), series.size(), 1);
    }

    private static void concurrently(int threads, int times, Runnable work) throws Exception {
        Callable<Object> task = Executors.callable(work);
        ExecutorService executor = Executors.newFixedThreadPool(threads);
        try {
            for (Future<Object> done : executor.invokeAll(Collections.nCopies(times, task))) {
                done.get();
            }
        } finally {
            executor.shutdownNow();
        }
    }
}
