package io.distlock.generated;

import io.distlock.generated.Observation.Aspect;
import java.util.List;
import java.util.Optional;

/** The result of comparing a run with the run alone. */
sealed interface Verdict {

    record Equal() implements Verdict {}

    record Excused(Excuse excuse) implements Verdict {}

    record Different(Aspect aspect, List<String> expected, Observation actual) implements Verdict {}

    static Verdict of(Step program, Mode mode, Observation alone, Observation actual) {
        Observation expected = mode.rollsBack() ? alone.rolledBack() : alone;
        for (Aspect aspect : Aspect.values()) {
            if (!expected.get(aspect).equals(actual.get(aspect))) {
                Optional<Excuse> excuse =
                        switch (aspect) {
                            case POOL, THREAD, CACHES, REPEATED_IDS, NEXT_REQUEST -> Optional.empty();
                            case EXCEPTION -> Excuse.rejection(program, actual);
                            case STALE_READS, ROWS, RESULTS, CALLBACKS -> Excuse.warning(program, actual);
                        };
                return excuse.isPresent() && mode != Mode.UNANNOTATED
                        ? new Excused(excuse.get())
                        : new Different(aspect, expected.get(aspect), actual);
            }
        }
        return new Equal();
    }
}
