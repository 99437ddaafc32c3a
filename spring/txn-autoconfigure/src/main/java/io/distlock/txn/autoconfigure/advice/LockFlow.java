package io.distlock.txn.autoconfigure.advice;

import io.distlock.txn.autoconfigure.advice.LockReader.Effect;
import io.distlock.txn.autoconfigure.advice.LockReader.Kind;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.springframework.asm.Label;

/** The paths through one method while nothing throws, to find the calls between an acquisition and a release. Confined to one thread. */
final class LockFlow {

    /** A call, a jump or an exit. */
    private record Step(Effect effect, List<Label> targets, boolean fallsThrough) {}

    private final NavigableMap<Integer, Step> steps = new TreeMap<>();
    private final Map<Label, Integer> offsets;

    LockFlow(Map<Label, Integer> offsets) {
        this.offsets = offsets;
    }

    void call(int offset, Effect effect) {
        steps.put(offset, new Step(effect, List.of(), true));
    }

    /** @param targets none for a return or a throw */
    void jump(int offset, List<Label> targets, boolean fallsThrough) {
        steps.put(offset, new Step(Effect.NONE, targets, fallsThrough));
    }

    /**
     * Returns the lock that an acquisition leads to this call with, and that is then released. The first acquisition or release that follows
     * decides, because a path may skip {@code if (needed) lock()} and still reach {@code if (needed) unlock()}.
     */
    Optional<Kind> heldAt(int call) {
        return reachedFrom(call).tailSet(call, false).stream()
                .map(this::effectAt)
                .filter(Effect::changesLocks)
                .findFirst()
                .map(Effect::released)
                .filter(kind -> effectAt(call).released() == null && followsAcquisition(call));
    }

    private boolean followsAcquisition(int call) {
        return steps.headMap(call).keySet().stream()
                .anyMatch(offset ->
                        effectAt(offset).acquires() && reachedFrom(offset).contains(call));
    }

    /** Each path ends at its first acquisition or release. */
    private NavigableSet<Integer> reachedFrom(int call) {
        NavigableSet<Integer> reached = new TreeSet<>();
        Deque<Integer> pending = new ArrayDeque<>(List.of(call + 1));
        while (!pending.isEmpty()) {
            Map.Entry<Integer, Step> next = steps.ceilingEntry(pending.pop());
            if (next != null
                    && reached.add(next.getKey())
                    && !next.getValue().effect().changesLocks()) {
                next.getValue().targets().stream().map(offsets::get).forEach(pending::push);
                if (next.getValue().fallsThrough()) {
                    pending.push(next.getKey() + 1);
                }
            }
        }
        return reached;
    }

    private Effect effectAt(int offset) {
        Step step = steps.get(offset);
        return step == null ? Effect.NONE : step.effect();
    }
}
