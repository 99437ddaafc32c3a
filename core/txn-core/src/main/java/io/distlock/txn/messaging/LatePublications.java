package io.distlock.txn.messaging;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Repairs what a paused former owner publishes when it resumes, which no broker can refuse. It can only hold messages that were stored when
 * its slots were taken over. For their lanes, the new owner remembers the last delivered message, and repeats it once the former owner has
 * left the roster. Confined to the relay's thread.
 */
final class LatePublications {

    private static final long WEIGHT_MAX = 16_000_000;
    private static final int WEIGHT_OF_LANE = 100;

    private final List<Takeover> takeovers = new ArrayList<>();
    private final Map<Long, Watch> lanes = new HashMap<>();
    private long weight;

    private record Takeover(String formerOwner, int slots, long lastId) {}

    private static final class Watch {

        /** Null while only one message was delivered, whose duplicate overtakes nothing. */
        private @Nullable StoredMessage last;

        private int weight;
        private boolean isDue;
    }

    /** @param lastId the highest id in the table after the takeover */
    void tookOver(String formerOwner, int slots, long lastId) {
        takeovers.add(new Takeover(formerOwner, slots, lastId));
    }

    /** The slots that cannot be handed over, because this knowledge would be lost. */
    int slots() {
        return lanes.keySet().stream().mapToInt(Lane::slotBit).reduce(awaitedSlots(), (one, other) -> one | other);
    }

    void delivered(long lane, MessageStore.Row row, StoredMessage message) {
        if (takeovers.isEmpty() && lanes.isEmpty()) {
            return;
        }
        Watch watch = lanes.get(lane);
        if (watch != null) {
            weight -= watch.weight;
            boolean fits = weight + row.length() < WEIGHT_MAX;
            watch.last = fits ? message : null;
            watch.weight = fits ? row.length() + Window.OVERHEAD : WEIGHT_OF_LANE;
            weight += watch.weight;
        } else if (weight < WEIGHT_MAX / 2
                && takeovers.stream().anyMatch(one -> Lane.isIn(lane, one.slots()) && row.id() <= one.lastId())) {
            Watch added = new Watch();
            added.weight = WEIGHT_OF_LANE;
            weight += added.weight;
            lanes.put(lane, added);
        }
    }

    /**
     * Ends the takeovers whose former owners are no longer in the roster.
     *
     * @param busy the lanes whose deliveries have not ended
     * @return the lanes that have a message to repeat
     */
    List<Long> update(Roster roster, Set<Long> busy) {
        Set<String> lost = roster.lost().stream().map(Roster.Member::id).collect(Collectors.toSet());
        takeovers.removeIf(takeover -> !lost.contains(takeover.formerOwner()));
        int awaited = awaitedSlots();
        List<Long> due = new ArrayList<>();
        for (long lane : List.copyOf(lanes.keySet())) {
            Watch watch = lanes.get(lane);
            if (watch != null && !Lane.isIn(lane, awaited)) {
                if (watch.last != null) {
                    watch.isDue = true;
                    due.add(lane);
                } else if (!busy.contains(lane)) {
                    forget(lane);
                }
            }
        }
        return due;
    }

    Optional<StoredMessage> toRepeat(long lane) {
        return Optional.ofNullable(lanes.get(lane)).filter(watch -> watch.isDue).map(watch -> watch.last);
    }

    void forget(long lane) {
        Watch watch = lanes.remove(lane);
        if (watch != null) {
            weight -= watch.weight;
        }
    }

    void clear() {
        takeovers.clear();
        lanes.clear();
        weight = 0;
    }

    private int awaitedSlots() {
        return takeovers.stream().mapToInt(Takeover::slots).reduce(0, (one, other) -> one | other);
    }
}
