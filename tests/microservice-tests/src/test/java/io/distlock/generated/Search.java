package io.distlock.generated;

import io.distlock.generated.Verdict.Difference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** Checks programs in every mode, and collects the distinct failures in shrunk form. Confined to the test's thread. */
final class Search {

    record Failure(long seed, Mode mode, Step program, Difference difference) {

        /** Whether a program with this symptom has all steps of this failure, and therefore probably the same cause. */
        boolean explains(Failure other) {
            return other.difference.aspect() == difference.aspect()
                    && program.flattened()
                            .allMatch(step -> other.program.flattened().anyMatch(step::isSimplificationOf));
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
        Oracle oracle = oracleOf(program);
        // Whether a program fails alone, or leaves its own cache stale, depends on the order of its steps, which only a
        // run shows.
        if (!oracle.alone().isCorrect()) {
            discarded++;
            return;
        }
        boolean allEqual = true;
        for (Mode mode : Mode.withDistlock()) {
            Verdict verdict = oracle.judge(mode);
            allEqual &= verdict.isEqual();
            count(verdict);
            for (Difference difference : verdict.differences()) {
                Failure found = new Failure(seed, mode, program, difference);
                if (failures.stream().noneMatch(known -> known.explains(found))) {
                    Failure shrunk = shrink(found);
                    failures.add(shrunk);
                    listener.accept(shrunk);
                }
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

    private Oracle oracleOf(Step program) {
        return new Oracle(program, mode -> runner.apply(program, mode));
    }

    private void count(Verdict verdict) {
        if (verdict.isEqual()) {
            runs.merge("Equal", 1, Integer::sum);
        } else if (verdict.differences().isEmpty()) {
            verdict.excuses().forEach(excuse -> runs.merge("Excused by " + excuse, 1, Integer::sum));
        } else {
            runs.merge("Different", 1, Integer::sum);
        }
    }

    private Failure shrink(Failure original) {
        AtomicReference<Difference> last = new AtomicReference<>(original.difference());
        Mode mode = original.mode();
        Step smallest = Shrinker.shrink(original.program(), program -> {
            Optional<Difference> same = Optional.of(program)
                    .filter(Limits::allow)
                    .map(this::oracleOf)
                    .filter(oracle -> oracle.alone().isCorrect())
                    .stream()
                    .flatMap(oracle -> oracle.judge(mode).differences().stream())
                    .filter(difference ->
                            difference.aspect() == original.difference().aspect())
                    .findFirst();
            same.ifPresent(last::set);
            return same.isPresent();
        });
        return new Failure(original.seed(), mode, smallest, Objects.requireNonNull(last.get()));
    }
}
