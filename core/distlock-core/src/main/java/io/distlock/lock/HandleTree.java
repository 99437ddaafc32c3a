package io.distlock.lock;

import java.util.ArrayList;
import java.util.List;

/**
 * Handles by the hash codes of their locks. A part with more than a few entries is split by the next bit, so that one entry more, one less, and a
 * search cost about the same however many there are. Immutable.
 */
sealed interface HandleTree {

    HandleTree EMPTY = new Leaf(List.of());

    /**
     * A handle under one of its locks.
     *
     * @param hash hash code of the lock
     * @param order larger than that of all handles that were there before
     */
    record Entry(int hash, int order, LockHandle handle) {}

    /** @param depth how many bits of the hash code were used on the way here */
    HandleTree with(Entry entry, int depth);

    HandleTree without(int hash, LockHandle handle, int depth);

    /** Entries that may be for a lock, among others. */
    List<Entry> near(int hash, int depth);

    /** Adds the entries, except those of parts that it shares with another tree. */
    void addTo(List<Entry> all, HandleTree other);

    /** Few entries, or those whose hash codes are the same. */
    record Leaf(List<Entry> entries) implements HandleTree {

        private static final int ENTRIES_MAX = 8;

        @Override
        public HandleTree with(Entry entry, int depth) {
            List<Entry> more = new ArrayList<>(entries);
            more.add(entry);
            if (more.size() <= ENTRIES_MAX || depth == Integer.SIZE) {
                return new Leaf(more);
            }
            HandleTree branch = new Branch(EMPTY, EMPTY);
            for (Entry each : more) {
                branch = branch.with(each, depth);
            }
            return branch;
        }

        @Override
        public HandleTree without(int hash, LockHandle handle, int depth) {
            List<Entry> fewer =
                    entries.stream().filter(entry -> entry.handle != handle).toList();
            return fewer.isEmpty() ? EMPTY : new Leaf(fewer);
        }

        @Override
        public List<Entry> near(int hash, int depth) {
            return entries;
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // equal parts need not be shared
        public void addTo(List<Entry> all, HandleTree other) {
            if (other != this) {
                all.addAll(entries);
            }
        }
    }

    /** Entries by the next bit of their hash codes. */
    record Branch(HandleTree zero, HandleTree one) implements HandleTree {

        @Override
        public HandleTree with(Entry entry, int depth) {
            return isOne(entry.hash, depth)
                    ? new Branch(zero, one.with(entry, depth + 1))
                    : new Branch(zero.with(entry, depth + 1), one);
        }

        @Override
        public HandleTree without(int hash, LockHandle handle, int depth) {
            HandleTree lessZero = isOne(hash, depth) ? zero : zero.without(hash, handle, depth + 1);
            HandleTree lessOne = isOne(hash, depth) ? one.without(hash, handle, depth + 1) : one;
            return lessZero == EMPTY && lessOne == EMPTY ? EMPTY : new Branch(lessZero, lessOne);
        }

        @Override
        public List<Entry> near(int hash, int depth) {
            return (isOne(hash, depth) ? one : zero).near(hash, depth + 1);
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // equal parts need not be shared
        public void addTo(List<Entry> all, HandleTree other) {
            if (other != this) {
                zero.addTo(all, other instanceof Branch branch ? branch.zero : EMPTY);
                one.addTo(all, other instanceof Branch branch ? branch.one : EMPTY);
            }
        }

        private static boolean isOne(int hash, int depth) {
            return (hash >>> depth & 1) == 1;
        }
    }
}
