package io.distlock.txn.messaging;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Repairs messages that arrive after later ones, which no broker can refuse. The owner of a lane remembers its last delivered message, and
 * repeats it.
 *
 * <p>A paused former owner publishes when it resumes. It can only hold messages that were stored when its slots were taken over, and their
 * lanes are repaired once it has left the roster. A request without an acknowledgement can be delayed in the network or in the broker.
 * Nothing reveals its arrival, so its lane is repaired several times. Confined to the relay's thread.
 */
final class LatePublications {

    private static final long WEIGHT_MAX = 16_000_000;
    private static final int WEIGHT_OF_LANE = 100;

    /** The times of the repairs after a request without an acknowledgement. */
    private static final List<Duration> REPAIRS = List.of(Duration.ofSeconds(10), Duration.ofMinutes(1), Roster.MEMORY);

    private final List<Takeover> takeovers = new ArrayList<>();
    private final Map<Long, Watch> lanes = new HashMap<>();
    private long weight;

    private record Takeover(String formerOwner, int slots, long lastId) {}

    private static final class Watch {

        /** Null while only one message was delivered, whose duplicate overtakes nothing. */
        private @Nullable StoredMessage last;

        private int weight = WEIGHT_OF_LANE;
        private boolean hasDelivered;
        private boolean isDue;

        /** When the pending repetition first failed. */
        private @Nullable Long failedNanos;

        private long unansweredNanos;
        private int repairsLeft;

        /** When the requests began to fail, unless a message has been delivered since. */
        private @Nullable Long failingSinceNanos;

        /** Whether they have failed for so long that another instance should try. */
        private boolean isStuck;

        /** Whether it was begun for a request of this instance, and not for a former owner. */
        private boolean isOwn;
    }

    /** @param lastId the highest id in the table after the takeover */
    void tookOver(String formerOwner, int slots, long lastId) {
        takeovers.add(new Takeover(formerOwner, slots, lastId));
    }

    /** Notes a request of this instance that has failed, and may still reach the broker. */
    void unanswered(long lane, long nowNanos) {
        if (!lanes.containsKey(lane) && weight < WEIGHT_MAX / 2) {
            Watch added = new Watch();
            added.isOwn = true;
            lanes.put(lane, added);
            weight += WEIGHT_OF_LANE;
        }
        Watch watch = lanes.get(lane);
        if (watch != null) {
            watch.unansweredNanos = nowNanos;
            watch.repairsLeft = REPAIRS.size();
            watch.failingSinceNanos = Objects.requireNonNullElse(watch.failingSinceNanos, nowNanos);
        }
    }

    /**
     * The slots that cannot be handed over, because this knowledge would be lost. While nothing has been delivered after an unanswered
     * request, the next owner can take over the repair. A lane that fails for five minutes no longer keeps its slot here.
     */
    int slots() {
        return slotsWith(watch -> (!watch.isOwn || watch.hasDelivered) && !watch.isStuck) | awaitedSlots();
    }

    /** The slots in which a request of this instance may still arrive. */
    int unansweredSlots() {
        return slotsWith(watch -> watch.repairsLeft > 0);
    }

    /** Forgets the lanes of all other slots, whose last messages another owner may replace. */
    void keep(int slots) {
        for (Iterator<Map.Entry<Long, Watch>> all = lanes.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<Long, Watch> next = all.next();
            if (!Lane.isIn(next.getKey(), slots)) {
                weight -= next.getValue().weight;
                all.remove();
            }
        }
    }

    void loaded(MessageStore.Row row) {
        if (!takeovers.isEmpty()
                && weight < WEIGHT_MAX / 2
                && takeovers.stream().anyMatch(one -> Lane.isIn(row.lane(), one.slots()) && row.id() <= one.lastId())
                && lanes.putIfAbsent(row.lane(), new Watch()) == null) {
            weight += WEIGHT_OF_LANE;
        }
    }

    void delivered(MessageStore.Row row, StoredMessage message) {
        Watch watch = lanes.get(row.lane());
        if (watch != null) {
            weight -= watch.weight;
            boolean keeps = watch.hasDelivered && weight + row.length() < WEIGHT_MAX;
            watch.hasDelivered = true;
            watch.failingSinceNanos = null;
            watch.isStuck = false;
            watch.last = keeps ? message : null;
            watch.weight = keeps ? row.length() + Window.OVERHEAD : WEIGHT_OF_LANE;
            weight += watch.weight;
        }
    }

    /**
     * Ends the takeovers whose former owners are no longer in the roster, and finds the repairs that are due.
     *
     * @param isInFlight whether the delivery of a lane has not ended
     * @return the lanes that have a message to repeat
     */
    List<Long> update(Roster roster, long nowNanos, LongPredicate isInFlight) {
        Set<String> lost = roster.lost().stream().map(Roster.Member::id).collect(Collectors.toSet());
        // A slot can have several former owners, and each one is repaired when it leaves.
        int ended = slotsOf(takeovers.stream().filter(takeover -> !lost.contains(takeover.formerOwner())));
        takeovers.removeIf(takeover -> !lost.contains(takeover.formerOwner()));
        int awaited = awaitedSlots();
        List<Long> due = new ArrayList<>();
        for (Iterator<Map.Entry<Long, Watch>> all = lanes.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<Long, Watch> next = all.next();
            long lane = next.getKey();
            Watch watch = next.getValue();
            watch.isDue |= Lane.isIn(lane, ended);
            watch.isStuck =
                    watch.failingSinceNanos != null && nowNanos - watch.failingSinceNanos >= Roster.MEMORY.toNanos();
            if (watch.repairsLeft > 0
                    && nowNanos - watch.unansweredNanos
                            >= REPAIRS.get(REPAIRS.size() - watch.repairsLeft).toNanos()) {
                watch.repairsLeft--;
                watch.isDue = true;
            }
            if (watch.isDue && watch.last != null) {
                due.add(lane);
            } else if (watch.repairsLeft == 0 && !Lane.isIn(lane, awaited) && !isInFlight.test(lane)) {
                weight -= watch.weight;
                all.remove();
            }
        }
        return due;
    }

    /** Returns the message that the caller must now repeat, if there is one. */
    Optional<StoredMessage> beginRepeat(long lane) {
        Watch watch = lanes.get(lane);
        if (watch == null || !watch.isDue || watch.last == null) {
            return Optional.empty();
        }
        watch.isDue = false;
        return Optional.of(watch.last);
    }

    /**
     * Schedules another attempt, or gives up after {@link Roster#MEMORY} and returns false.
     *
     * @param mayGiveUp whether another instance is waiting for the slot
     */
    boolean repeatFailed(long lane, long nowNanos, boolean mayGiveUp) {
        Watch watch = lanes.get(lane);
        if (watch == null) {
            return true;
        }
        long since = Objects.requireNonNullElse(watch.failedNanos, nowNanos);
        watch.failedNanos = since;
        watch.isDue = !mayGiveUp || nowNanos - since < Roster.MEMORY.toNanos();
        return watch.isDue;
    }

    private int slotsWith(Predicate<Watch> condition) {
        return lanes.entrySet().stream()
                .filter(lane -> condition.test(lane.getValue()))
                .mapToInt(lane -> Lane.slotBit(lane.getKey()))
                .reduce(0, (one, other) -> one | other);
    }

    private int awaitedSlots() {
        return slotsOf(takeovers.stream());
    }

    private static int slotsOf(Stream<Takeover> some) {
        return some.mapToInt(Takeover::slots).reduce(0, (one, other) -> one | other);
    }
}
