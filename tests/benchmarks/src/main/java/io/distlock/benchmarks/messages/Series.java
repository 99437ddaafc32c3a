package io.distlock.benchmarks.messages;

import java.util.BitSet;
import java.util.concurrent.TimeUnit;

/**
 * The events of one measurement, and which of them have reached the consumer. Each has a key of its own, {@code series-number}. Needs one
 * bit per event, so that it does not distort the heap. Thread-safe: guarded by itself.
 */
final class Series {

    private static final long SILENCE_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    private final int id;
    private final BitSet arrived = new BitSet();
    private int keys;
    private int arrivals;
    private long firstArrivalNanos;
    private long lastArrivalNanos;
    private int awaitedArrivals = Integer.MAX_VALUE;

    Series(int id) {
        this.id = id;
    }

    synchronized String nextKey() {
        return id + "-" + keys++;
    }

    synchronized int size() {
        return keys;
    }

    /** Ignores redeliveries. */
    synchronized void arrive(int number) {
        if (arrived.get(number)) {
            return;
        }
        arrived.set(number);
        lastArrivalNanos = System.nanoTime();
        if (++arrivals == 1) {
            firstArrivalNanos = lastArrivalNanos;
        }
        if (arrivals >= awaitedArrivals) {
            awaitedArrivals = Integer.MAX_VALUE;
            notifyAll();
        }
    }

    /** Waits until at most this many of the keys that exist now are missing. Fails if a minute passes without an arrival. */
    synchronized void awaitMissing(int count) throws InterruptedException {
        int wanted = keys - count;
        long since = System.nanoTime();
        for (int seen = arrivals; arrivals < wanted; ) {
            if (arrivals > seen) {
                seen = arrivals;
                since = System.nanoTime();
            }
            long left = SILENCE_NANOS_MAX - (System.nanoTime() - since);
            if (left <= 0) {
                throw new IllegalStateException("Only %d of %d events have arrived".formatted(arrivals, keys));
            }
            awaitedArrivals = Math.min(awaitedArrivals, wanted);
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
    }

    synchronized long firstArrivalNanos() {
        return firstArrivalNanos;
    }

    synchronized long lastArrivalNanos() {
        return lastArrivalNanos;
    }
}
