package io.distlock.txn.messaging;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Collects commits under load, so that one query loads many. At a lower rate, each commit is loaded at once. Confined to the relay's thread.
 */
final class Linger {

    private static final Duration PER_ROW = Duration.ofMillis(5);
    private static final Duration MAX = Duration.ofMillis(20);

    /** More rows in this period are a load: 300 a second. The size of a query cannot show that, because lingering itself raises it. */
    private static final int ROWS_PER_PERIOD = 30;

    private static final Duration PERIOD = Duration.ofMillis(100);

    private final LongSupplier nanoTime;
    private long periodNanos;
    private int rowsOfPeriod;
    private int rowsOfPreviousPeriod;
    private long lastLoadNanos;
    private int lastLoadSize;

    Linger(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.periodNanos = nanoTime.getAsLong();
    }

    /** The time until the next load should begin, if positive. A backlog does not wait. */
    long remainingNanos() {
        if (Math.max(rowsOfPeriod, rowsOfPreviousPeriod) <= ROWS_PER_PERIOD
                || lastLoadSize >= LaneFinder.PAGE_SIZE / 2) {
            return 0;
        }
        return lastLoadNanos + Math.min(lastLoadSize * PER_ROW.toNanos(), MAX.toNanos()) - nanoTime.getAsLong();
    }

    void loadBegins() {
        lastLoadNanos = nanoTime.getAsLong();
        lastLoadSize = 0;
        long elapsed = lastLoadNanos - periodNanos;
        if (elapsed >= PERIOD.toNanos()) {
            rowsOfPreviousPeriod = (int) (rowsOfPeriod * PERIOD.toNanos() / elapsed);
            rowsOfPeriod = 0;
            periodNanos = lastLoadNanos;
        }
    }

    void loaded(int rows) {
        lastLoadSize += rows;
        rowsOfPeriod += rows;
    }
}
