package io.distlock.txn.messaging;

import io.distlock.txn.messaging.MessageStore.Sighting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Finds the lanes that have something to deliver, by sweeping the table again and again. A sweep may miss rows, since the order depends only
 * on how a lane is loaded. A destination with a backlog gets a cursor of its own, so that it hides no other.
 *
 * <p>PostgreSQL keeps deleted rows while an older snapshot is open, and a full sweep visits them all. While full sweeps are slow, and therefore
 * rare, they are read in the background, and the recent IDs are swept as well. Confined to the relay's thread.
 */
final class LaneFinder {

    static final int PAGE_SIZE = 500;

    private static final int WANTED_MAX = 10_000;
    private static final long NO_CURSOR = -1;
    private static final Duration PAUSE_AFTER_IDLE_PAGE = Duration.ofMillis(20);

    /** Each kind of sweep takes at most about this fraction of the relay's time. */
    static final int DUTY_DIVISOR = 10;

    /** A page that takes longer causes a pause of over a second. A page of a small table is faster, up to a round trip of 50 ms. */
    private static final Duration SLOW_PAGE = Duration.ofMillis(100);

    /** IDs are swept repeatedly, because they become visible or due out of order. A row that is further behind waits for a full sweep. */
    private static final int RECENT_IDS = 2000;

    private final MessageStore store;
    private final PageReader pages;
    private final LongSupplier nanoTime;
    private final Map<Long, Destination> destinations = new LinkedHashMap<>();
    private long cursor = NO_CURSOR;
    private long nextSweepNanos;

    /** The time of the slowest page of the current full sweep. */
    private long slowestNanos;

    /** Whether {@link #sweepNow} has been called since the current full sweep began. */
    private boolean isRequested;

    private boolean isSlow;
    private long highestId;
    private long idCursor;
    private long nextRecentNanos;

    /** The lanes of one destination that wait to be loaded. */
    static final class Destination {

        private final long id;
        private final Set<Long> wanted = new LinkedHashSet<>();

        /** A load returns the lowest lanes first, so no lane is added until all of these have had their turn. */
        private final NavigableSet<Long> round = new TreeSet<>();

        private long cursor = NO_CURSOR;
        private long nextPageNanos;

        private Destination(long id) {
            this.id = id;
        }

        long id() {
            return id;
        }

        int size() {
            return wanted.size() + round.size();
        }

        /** Returns the lanes to load next. The caller removes those that it has dealt with. */
        NavigableSet<Long> round() {
            if (round.isEmpty()) {
                for (Iterator<Long> lanes = wanted.iterator(); lanes.hasNext() && round.size() < PAGE_SIZE; ) {
                    round.add(lanes.next());
                    lanes.remove();
                }
            }
            return round;
        }
    }

    LaneFinder(MessageStore store, RelayContext relay) {
        this.store = store;
        this.pages = new PageReader(store, relay);
        this.nanoTime = relay.nanoTime();
        this.nextSweepNanos = nanoTime.getAsLong();
        this.nextRecentNanos = nextSweepNanos;
    }

    /** A lane beyond the limit is left to a sweep. */
    void want(long lane) {
        Destination destination = destinationOf(lane);
        if (destination.wanted.size() < WANTED_MAX && !destination.round.contains(lane)) {
            destination.wanted.add(lane);
        }
    }

    /** Returns the destinations that have lanes to load. */
    List<Destination> waiting() {
        destinations.values().removeIf(destination -> destination.size() == 0 && destination.cursor == NO_CURSOR);
        return destinations.values().stream()
                .filter(destination -> destination.size() > 0)
                .toList();
    }

    /** Whether sweeps are slow although no destination has a backlog, which suggests deleted rows. */
    boolean isSlowWithoutBacklog() {
        return isSlow && destinations.values().stream().allMatch(destination -> destination.cursor == NO_CURSOR);
    }

    void sweepNow() {
        nextSweepNanos = nanoTime.getAsLong();
        isRequested = true;
    }

    /** Reads the pages that are due, and returns the nanoseconds until the next one is. */
    long sweep(int slots, Predicate<Sighting> isLoadable, Duration interval) throws Exception {
        Predicate<Sighting> isWanted = row -> Lane.isIn(row.lane(), slots) && isLoadable.test(row);
        long now = nanoTime.getAsLong();
        takePage(isWanted, interval); // frees the reader for a full sweep, before another backlog takes it
        if (pages.isIdle() && now - nextSweepNanos >= 0) {
            isRequested &= cursor != NO_CURSOR;
            try {
                pages.read(null, cursor, isSlow);
            } catch (Exception e) {
                // A sweep that always times out would otherwise never become slow, and block all delivery.
                isSlow |= nanoTime.getAsLong() - now > SLOW_PAGE.toNanos();
                throw e;
            }
        }
        takePage(isWanted, interval);
        long wait = nextSweepNanos - now;
        List<Destination> byTurn = new ArrayList<>(destinations.values());
        byTurn.sort(Comparator.comparingLong(destination -> destination.nextPageNanos - now));
        for (Destination destination : byTurn) {
            if (destination.cursor != NO_CURSOR && destination.size() < PAGE_SIZE) {
                if (pages.isIdle() && now - destination.nextPageNanos >= 0) {
                    long after = Lane.isIn(destination.cursor, slots)
                            ? destination.cursor
                            : Lane.endOfSlot(destination.cursor);
                    pages.read(destination, after, isSlow);
                    takePage(isWanted, interval);
                }
                wait = Math.min(wait, destination.nextPageNanos - now);
            }
        }
        if (isSlow && now - nextRecentNanos >= 0) {
            sweepRecent(isWanted, interval);
        }
        return Math.min(pages.isIdle() ? wait : Long.MAX_VALUE, isSlow ? nextRecentNanos - now : Long.MAX_VALUE);
    }

    private void takePage(Predicate<Sighting> isWanted, Duration interval) throws Exception {
        PageReader.Page page = pages.poll();
        if (page == null) {
            return;
        }
        Destination destination = page.destination();
        if (destination != null) {
            sweepOne(destination, page.rows(), isWanted);
            return;
        }
        sweepAll(page.rows(), isWanted);
        slowestNanos = Math.max(slowestNanos, page.spentNanos());
        nextSweepNanos = nanoTime.getAsLong();
        if (cursor == NO_CURSOR) {
            long spent = isSlow ? slowestNanos : page.spentNanos(); // a single stall does not cause a long pause
            isSlow = slowestNanos > SLOW_PAGE.toNanos();
            nextSweepNanos += isRequested ? 0 : Math.max(interval.toNanos(), spent * DUTY_DIVISOR);
            slowestNanos = 0;
            highestId = isSlow ? highestId : 0; // a restored or recreated table can have lower IDs
            idCursor = isSlow ? Math.max(idCursor, highestId - RECENT_IDS) : 0;
        }
    }

    private void sweepAll(List<Sighting> page, Predicate<Sighting> isWanted) {
        found(page, isWanted, 0);
        cursor = NO_CURSOR;
        if (page.size() == PAGE_SIZE) {
            long last = page.get(PAGE_SIZE - 1).lane();
            Destination destination = destinationOf(last);
            if (destination.cursor == NO_CURSOR) {
                destination.cursor = last;
                destination.nextPageNanos = nanoTime.getAsLong();
            }
            cursor = destination.id;
        }
    }

    private void sweepOne(Destination destination, List<Sighting> rows, Predicate<Sighting> isWanted) {
        List<Sighting> page =
                rows.stream().filter(row -> row.lane() <= destination.id).toList();
        int before = destination.size();
        page.stream().filter(isWanted).forEach(row -> want(row.lane()));
        destination.cursor = page.size() == PAGE_SIZE ? page.get(PAGE_SIZE - 1).lane() : NO_CURSOR;
        destination.nextPageNanos =
                nanoTime.getAsLong() + (destination.size() == before ? PAUSE_AFTER_IDLE_PAGE.toNanos() : 0);
    }

    private void sweepRecent(Predicate<Sighting> isWanted, Duration interval) throws Exception {
        long started = nanoTime.getAsLong();
        long after = idCursor;
        List<Sighting> page = store.scanById(after, PAGE_SIZE);
        found(page, isWanted, PAGE_SIZE / 2);
        boolean hasMore = page.size() == PAGE_SIZE;
        idCursor = hasMore ? page.get(PAGE_SIZE - 1).id() : Math.max(0, highestId - RECENT_IDS);
        long end = nanoTime.getAsLong();
        long recurring = idCursor - after > RECENT_IDS ? 0 : end - started; // catching up is slow only once
        nextRecentNanos = end + Math.max(hasMore ? 0 : interval.toNanos(), recurring * DUTY_DIVISOR);
    }

    /** Fills a destination that has a cursor only up to a size, because that cursor stops while a page of lanes waits. */
    private void found(List<Sighting> page, Predicate<Sighting> isWanted, int sizeMax) {
        for (Sighting row : page) {
            highestId = Math.max(highestId, row.id());
            Destination destination = destinationOf(row.lane());
            if (isWanted.test(row) && (destination.cursor == NO_CURSOR || destination.size() < sizeMax)) {
                want(row.lane());
            }
        }
    }

    private Destination destinationOf(long lane) {
        return destinations.computeIfAbsent(Lane.endOfDestination(lane), Destination::new);
    }
}
