package io.distlock.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.generated.Observation.Aspect;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** Checks programs in every mode, and collects the distinct failures in shrunk form. Confined to the test's thread. */
final class Search {

    record Failure(long seed, Mode mode, Step program, Verdict.Different difference) {

        /** Whether a program with this symptom has all steps of this failure, and therefore probably the same cause. */
        boolean explains(Step other, Aspect aspect) {
            return aspect == difference.aspect()
                    && program.flattened().allMatch(step -> other.flattened().anyMatch(step::isSimplificationOf));
        }

        @Override
        public String toString() {
            return "%n// Seed %d, %s: %s%n// expected: %s%n// actual:   %s%n// warnings: %s%n%s"
                    .formatted(
                            seed,
                            mode,
                            difference.aspect(),
                            difference.expected(),
                            difference.actual().get(difference.aspect()),
                            difference.actual().warnings(),
                            program.toJava());
        }
    }

    private final BiFunction<Step, Mode, Observation> runner;
    private final Consumer<Failure> listener;
    private final List<Failure> failures = new ArrayList<>();
    private final Map<String, Integer> runs = new TreeMap<>();
    private int programs;
    private int discarded;
    private int equal;

    Search(BiFunction<Step, Mode, Observation> runner, Consumer<Failure> listener) {
        this.runner = runner;
        this.listener = listener;
    }

    void check(long seed) {
        Step program = Generator.program(seed);
        programs++;
        Observation alone = runner.apply(program, Mode.ALONE);
        assertThat(alone.get(Aspect.EXCEPTION))
                .as("alone:%n%s", program.toJava())
                .isEmpty();
        // Whether a program leaves its own cache stale depends on the order of its steps, which only a run shows.
        if (!alone.isCorrect()) {
            discarded++;
            return;
        }
        boolean allEqual = true;
        for (Mode mode : EnumSet.complementOf(EnumSet.of(Mode.ALONE))) {
            Verdict verdict = Verdict.of(program, mode, alone, runner.apply(program, mode));
            allEqual &= verdict instanceof Verdict.Equal;
            runs.merge(
                    verdict instanceof Verdict.Excused excused
                            ? "Excused by " + excused.excuse()
                            : verdict.getClass().getSimpleName(),
                    1,
                    Integer::sum);
            if (verdict instanceof Verdict.Different different
                    && failures.stream().noneMatch(known -> known.explains(program, different.aspect()))) {
                Failure failure = shrink(new Failure(seed, mode, program, different));
                failures.add(failure);
                listener.accept(failure);
            }
        }
        equal += allEqual ? 1 : 0;
    }

    List<Failure> failures() {
        return failures;
    }

    double shareWithoutExcuse() {
        return (double) equal / programs;
    }

    String summary() {
        return "%d programs: %d equal in every mode without an excuse, %d discarded as incorrect alone. Runs: %s"
                .formatted(programs, equal, discarded, runs);
    }

    private Failure shrink(Failure original) {
        AtomicReference<Verdict.Different> last = new AtomicReference<>(original.difference());
        Mode mode = original.mode();
        Step smallest = Shrinker.shrink(original.program(), program -> {
            Observation alone = runner.apply(program, Mode.ALONE);
            if (alone.isCorrect()
                    && Verdict.of(program, mode, alone, runner.apply(program, mode))
                            instanceof Verdict.Different different
                    && different.aspect() == original.difference().aspect()) {
                last.set(different);
                return true;
            }
            return false;
        });
        return new Failure(original.seed(), mode, smallest, Objects.requireNonNull(last.get()));
    }
}
