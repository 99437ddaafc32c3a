package io.distlock.generated;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** What one run of a program did and left behind. */
record Observation(Map<Aspect, List<String>> aspects, List<String> warnings) {

    /** In the order of comparison, which begins with those that nothing excuses. */
    enum Aspect {
        POOL,
        THREAD,
        CACHES,
        REPEATED_IDS,
        NEXT_REQUEST,
        EXCEPTION,
        STALE_READS,
        ROWS,
        RESULTS,
        CALLBACKS
    }

    List<String> get(Aspect aspect) {
        return aspects.getOrDefault(aspect, List.of());
    }

    boolean isCorrect() {
        return Stream.of(
                        Aspect.POOL,
                        Aspect.THREAD,
                        Aspect.CACHES,
                        Aspect.REPEATED_IDS,
                        Aspect.EXCEPTION,
                        Aspect.STALE_READS)
                .allMatch(aspect -> get(aspect).isEmpty());
    }

    /** What a distributed rollback makes of this run: only independent work commits. */
    Observation rolledBack() {
        Map<Aspect, List<String>> expected = new EnumMap<>(aspects);
        expected.put(
                Aspect.ROWS,
                get(Aspect.ROWS).stream()
                        .filter(row -> row.contains(Work.INDEPENDENT))
                        .toList());
        expected.put(
                Aspect.CALLBACKS,
                get(Aspect.CALLBACKS).stream()
                        .map(callback -> callback.contains(Work.INDEPENDENT)
                                ? callback
                                : callback.replace("committed", "rolled back"))
                        .sorted()
                        .toList());
        return new Observation(expected, warnings);
    }
}
