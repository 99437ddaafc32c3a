package io.distlock.txn.messaging;

import java.util.HashMap;
import java.util.Map;

/**
 * Bounds the memory of loaded messages, in total and for each destination, so that a stalled destination leaves room for the others. The
 * unit is about one byte. Not thread-safe.
 */
final class Window {

    /** The weight of a message in addition to its length. */
    static final int OVERHEAD = 1000;

    private static final long PER_DESTINATION = 6_000_000;
    private static final long TOTAL = 24_000_000;

    /** What a destination can load while others fill the window. */
    private static final long RESERVE = 20_000;

    private final Map<Long, Long> used = new HashMap<>();
    private long total;

    /** A positive result admits one row of any size. */
    long room(long destination) {
        long own = used.getOrDefault(destination, 0L);
        return Math.max(Math.min(PER_DESTINATION - own, TOTAL - total), total < 2 * TOTAL ? RESERVE - own : 0);
    }

    void add(long destination, long weight) {
        total += weight;
        if (used.merge(destination, weight, Long::sum) == 0) {
            used.remove(destination);
        }
    }

    void remove(long destination, long weight) {
        add(destination, -weight);
    }
}
