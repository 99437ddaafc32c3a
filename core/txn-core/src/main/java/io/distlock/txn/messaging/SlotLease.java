package io.distlock.txn.messaging;

import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * This instance's share of the slots. It changes the {@link Roster} with one conditional update, so a paused instance holds no lock.
 * Confined to the relay's thread, except where stated.
 */
final class SlotLease {

    /** Ends before the stored lease, which leaves time to abort what is in flight. */
    private static final Duration VALIDITY = Roster.LEASE.minusSeconds(2);

    private final MessageStore store;
    private final LongSupplier nanoTime;
    private final RandomGenerator random;
    private final StaleReads staleReads;

    private String id;
    private String formerId = "";
    private boolean isStandby;
    private int keptSlots;
    private Roster others = new Roster(List.of());
    private volatile Term term = new Term(0, 0, 0);

    /** @param leaving the owned slots that are given up as soon as nothing of them is in flight */
    private record Term(int owned, int leaving, long untilNanos) {}

    SlotLease(MessageStore store, LongSupplier nanoTime, RandomGenerator random, StaleReads staleReads) {
        this.store = store;
        this.staleReads = staleReads;
        this.nanoTime = nanoTime;
        this.random = random;
        this.id = newId();
    }

    String id() {
        return id;
    }

    /** The slots for which messages may be started now. Thread-safe. */
    int active() {
        Term current = term;
        return hasExpired(current) ? 0 : current.owned() & ~current.leaving();
    }

    /** Whether this instance had slots that others may now take. It stays so until {@link #restart}. Thread-safe. */
    boolean isLost() {
        Term current = term;
        return current.owned() != 0 && hasExpired(current);
    }

    /** The slots that this instance owned both before and after the last renewal, with no other owner in between. */
    int keptSlots() {
        return keptSlots;
    }

    /** The other members, as of the last renewal. */
    Roster others() {
        return others;
    }

    /** Whether this instance leaves its slots to the others, as of the last renewal. */
    boolean isStandby() {
        return isStandby;
    }

    /** Whether no member has slots to hand over, as of the last renewal. */
    boolean isBalanced() {
        int active = others.activeCount() + (isStandby ? 0 : 1);
        return term.leaving() == 0
                && others.live().stream()
                        .allMatch(member -> Integer.bitCount(member.slots()) <= share(member.isStandby(), active));
    }

    /**
     * Extends the lease, and moves towards an equal share.
     *
     * @param busy the slots that have messages in flight or results to record
     * @param pinned the slots that must stay with this instance
     * @param slow the slots whose messages the caller aborts if standby begins
     * @param unanswered the slots in which a failed request may still reach the broker
     * @param prefersStandby whether to give up all slots, unless no other member would take them
     * @return false if another instance has changed the roster meanwhile, or the lease is lost
     */
    boolean renew(int busy, int pinned, int slow, int unanswered, boolean prefersStandby) throws Exception {
        long started = nanoTime.getAsLong();
        MessageStore.StoredRoster stored = store.roster();
        staleReads.readRoster(stored.revision());
        Roster roster = Roster.parse(stored.text()).at(stored.nowMillis());
        Term before = term;
        if (before.owned() != 0
                && (hasExpired(before)
                        || roster.live().stream()
                                .noneMatch(member -> member.id().equals(id)))) {
            term = new Term(before.owned(), 0, started);
            return false;
        }
        Roster rest = roster.without(id).without(formerId);
        boolean standsBy = prefersStandby && rest.activeCount() > 0;
        boolean beginsStandby = standsBy && !isStandby;
        int share = share(standsBy, rest.activeCount() + 1);
        int released = before.leaving() & ~busy;
        int kept = before.owned() & ~released;
        int late = (beginsStandby ? slow : 0) | (unanswered & ~kept);
        if (late != 0) { // the next owner must expect late publications
            rest = rest.with(new Roster.Member(newId(), false, late, stored.nowMillis(), true));
        }
        // The update can succeed without an answer, so the released slots are given up first.
        term = new Term(kept, before.leaving() & busy, before.untilNanos());
        int owned = kept | lowest(rest.freeSlots() & ~kept, share - Integer.bitCount(kept));
        Roster renewed =
                rest.with(new Roster.Member(id, true, owned, stored.nowMillis() + Roster.LEASE.toMillis(), standsBy));
        if (!store.replaceRoster(stored.revision(), renewed.text()) || isLost()) {
            return false;
        }
        staleReads.wroteRoster(stored.revision() + 1);
        // Standby is announced one renewal ahead, so that the others are already polling when the slots become free.
        int surplus = beginsStandby ? 0 : Integer.bitCount(owned) - share;
        others = rest;
        keptSlots = kept | (owned & untakenSlots(stored));
        isStandby = standsBy;
        term = new Term(owned, lowest(owned & ~pinned, surplus), started + VALIDITY.toNanos());
        return true;
    }

    /** Begins a new term. The next renewal removes the old one, which tells the others that it publishes nothing any more. */
    void restart() {
        term = new Term(0, 0, 0);
        formerId = id;
        id = newId();
    }

    /** Frees all slots at once; false if another instance has changed the roster meanwhile. Nothing may be in flight. */
    boolean leave() throws Exception {
        term = new Term(0, 0, 0);
        MessageStore.StoredRoster stored = store.roster();
        return store.replaceRoster(
                stored.revision(),
                Roster.parse(stored.text()).without(id).without(formerId).text());
    }

    /** The slots of a lost term whose expiry no other instance has recorded, as it would before taking them. */
    private int untakenSlots(MessageStore.StoredRoster stored) {
        return Roster.parse(stored.text()).live().stream()
                .filter(member -> member.id().equals(formerId))
                .mapToInt(Roster.Member::slots)
                .sum();
    }

    private boolean hasExpired(Term current) {
        return nanoTime.getAsLong() - current.untilNanos() >= 0;
    }

    private String newId() {
        return HexFormat.of().toHexDigits(random.nextLong());
    }

    private static int share(boolean isStandby, int activeMembers) {
        return isStandby ? 0 : (Lane.SLOTS + activeMembers - 1) / activeMembers;
    }

    private static int lowest(int slots, int count) {
        int chosen = 0;
        for (int i = 0; i < count; i++) {
            chosen |= Integer.lowestOneBit(slots & ~chosen);
        }
        return chosen;
    }
}
