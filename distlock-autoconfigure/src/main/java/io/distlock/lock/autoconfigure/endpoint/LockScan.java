package io.distlock.lock.autoconfigure.endpoint;

import io.distlock.lock.spi.LockPage;
import io.distlock.lock.spi.LockRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Follows the cursor of a store's listing, because a page can be empty without being the last: Redis also scans unrelated keys. Pages are
 * read one at a time, and their number and total time are limited to bound the load of one request. Immutable.
 */
record LockScan(BiFunction<Optional<String>, Integer, LockPage> listing, LongSupplier nanoTime) {

    static final int PAGES_MAX = 32;
    static final Duration TIME_MAX = Duration.ofSeconds(2);

    /** Returns up to roughly {@code limit} matching locks, with a cursor unless the listing has ended. */
    LockPage find(Optional<String> from, int limit, Predicate<LockRecord> filter) {
        long start = nanoTime.getAsLong();
        List<LockRecord> found = new ArrayList<>();
        Optional<String> cursor = from;
        for (int pages = 0; pages < PAGES_MAX; pages++) {
            LockPage page = listing.apply(cursor, limit - found.size());
            page.locks().stream().filter(filter).forEach(found::add);
            cursor = page.nextCursor();
            if (cursor.isEmpty() || found.size() >= limit || nanoTime.getAsLong() - start >= TIME_MAX.toNanos()) {
                break;
            }
        }
        return new LockPage(found, cursor);
    }
}
