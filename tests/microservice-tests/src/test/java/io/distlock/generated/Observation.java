package io.distlock.generated;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What one run of a program did and left behind.
 *
 * @param returned the paths of the steps that returned normally
 */
record Observation(Map<Aspect, List<String>> aspects, List<String> warnings, Set<String> returned) {

    enum Aspect {
        POOL,
        THREAD,
        THREAD_LOCALS,
        STALE_ENTRIES,
        LOST_ENTRIES,
        STALE_ENTITIES,
        LOST_ENTITIES,
        UNCOMMITTED_ENTITIES,
        REPEATED_IDS,
        EXCEPTION,
        STALE_READS,
        NEXT_REQUEST,
        ROWS,
        RESULTS,
        CALLBACKS,
        CALLBACK_ORDER
    }

    /** A correct run has entries only for these. */
    private static final Set<Aspect> EFFECTS =
            Set.of(Aspect.NEXT_REQUEST, Aspect.ROWS, Aspect.RESULTS, Aspect.CALLBACKS);

    /** Their entries name steps. No warning excuses a difference in the other aspects, except that a rejection is an exception. */
    private static final Set<Aspect> OF_STEPS =
            Set.of(Aspect.STALE_READS, Aspect.ROWS, Aspect.RESULTS, Aspect.CALLBACKS);

    List<String> get(Aspect aspect) {
        return aspects.getOrDefault(aspect, List.of());
    }

    boolean hasFailed() {
        return !get(Aspect.EXCEPTION).isEmpty();
    }

    boolean isCorrect() {
        return Stream.of(Aspect.values())
                .allMatch(aspect -> EFFECTS.contains(aspect) || get(aspect).isEmpty());
    }

    Observation with(Aspect aspect, List<String> entries) {
        Map<Aspect, List<String>> changed = new EnumMap<>(aspects);
        changed.put(aspect, entries);
        return new Observation(changed, warnings, returned);
    }

    Observation keeping(Aspect aspect, Predicate<String> entries) {
        return with(aspect, get(aspect).stream().filter(entries).toList());
    }

    /** Removes the entries that name one of these steps. */
    Observation without(List<Place> places) {
        Observation rest = this;
        for (Aspect aspect : OF_STEPS) {
            rest = rest.keeping(aspect, entry -> places.stream().noneMatch(place -> place.isNamedIn(entry)));
        }
        return rest;
    }

    /** What a distributed rollback makes of this run: only independent work commits. */
    Observation rolledBack() {
        return committingOnly(entry -> entry.contains(Journal.INDEPENDENT));
    }

    /** Rolls back the rows and callbacks that do not match. */
    Observation committingOnly(Predicate<String> commits) {
        return keeping(Aspect.ROWS, commits)
                .with(
                        Aspect.CALLBACKS,
                        get(Aspect.CALLBACKS).stream()
                                .map(callback -> commits.test(callback)
                                        ? callback
                                        : callback.replace("committed", "rolled back"))
                                .toList());
    }
}
