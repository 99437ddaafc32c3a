package io.distlock.txn.messaging;

import java.time.Duration;
import java.util.ArrayList;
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
 * on how a lane is loaded. A destination with a backlog gets a cursor of its own, so that it hides no other. Confined to the relay's thread.
 */
final class LaneFinder {

    static final int PAGE_SIZE = 500;

    private static final int WANTED_MAX = 10_000;
    private static final long NO_CURSOR = -1;
    private static final Duration PAUSE_AFTER_IDLE_PAGE = Duration.ofMillis(20);

    /** Sweeping takes at most about this fraction of the relay's time. */
    private static final int DUTY_DIVISOR = 10;

    private final MessageStore store;
    private final LongSupplier nanoTime;
    private final Map<Long, Destination> destinations = new LinkedHashMap<>();
    private long cursor = NO_CURSOR;
    private long nextSweepNanos;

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

    LaneFinder(MessageStore store, LongSupplier nanoTime) {
        this.store = store;
        this.nanoTime = nanoTime;
        this.nextSweepNanos = nanoTime.getAsLong();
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

    void sweepNow() {
        nextSweepNanos = nanoTime.getAsLong();
    }

    /** Reads the pages that are due, and returns the nanoseconds until the next one is. */
    long sweep(int slots, Predicate<MessageStore.Sighting> isLoadable, Duration interval) throws Exception {
        long now = nanoTime.getAsLong();
        if (now - nextSweepNanos >= 0) {
            sweepAll(slots, isLoadable);
            long end = nanoTime.getAsLong();
            nextSweepNanos = cursor == NO_CURSOR ? end + Math.max(interval.toNanos(), (end - now) * DUTY_DIVISOR) : end;
        }
        long wait = nextSweepNanos - now;
        for (Destination destination : new ArrayList<>(destinations.values())) {
            if (destination.cursor != NO_CURSOR && destination.size() < PAGE_SIZE) {
                if (now - destination.nextPageNanos >= 0) {
                    sweepOne(destination, slots, isLoadable);
                }
                wait = Math.min(wait, destination.nextPageNanos - now);
            }
        }
        return wait;
    }

    private void sweepAll(int slots, Predicate<MessageStore.Sighting> isLoadable) throws Exception {
        List<MessageStore.Sighting> page = store.scan(cursor, PAGE_SIZE);
        for (MessageStore.Sighting row : page) {
            if (isWanted(row, slots, isLoadable) && destinationOf(row.lane()).cursor == NO_CURSOR) {
                want(row.lane());
            }
        }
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

    private void sweepOne(Destination destination, int slots, Predicate<MessageStore.Sighting> isLoadable)
            throws Exception {
        long after = Lane.isIn(destination.cursor, slots) ? destination.cursor : Lane.endOfSlot(destination.cursor);
        List<MessageStore.Sighting> page = store.scan(after, PAGE_SIZE).stream()
                .filter(row -> row.lane() <= destination.id)
                .toList();
        int before = destination.size();
        page.stream().filter(row -> isWanted(row, slots, isLoadable)).forEach(row -> want(row.lane()));
        destination.cursor = page.size() == PAGE_SIZE ? page.get(PAGE_SIZE - 1).lane() : NO_CURSOR;
        destination.nextPageNanos =
                nanoTime.getAsLong() + (destination.size() == before ? PAUSE_AFTER_IDLE_PAGE.toNanos() : 0);
    }

    private static boolean isWanted(MessageStore.Sighting row, int slots, Predicate<MessageStore.Sighting> isLoadable) {
        return Lane.isIn(row.lane(), slots) && isLoadable.test(row);
    }

    private Destination destinationOf(long lane) {
        return destinations.computeIfAbsent(Lane.endOfDestination(lane), Destination::new);
    }
}
