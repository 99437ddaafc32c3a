package io.distlock.generated;

import io.distlock.generated.Observation.Aspect;
import io.distlock.generated.Verdict.Difference;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.util.function.SingletonSupplier;

/**
 * Judges the runs of one program. A run must leave the rows that the program leaves alone. Each step must give the result that it gives alone,
 * or inside one enclosing transaction. A warning excuses only the entries that name its steps. Confined to the test's thread.
 */
final class Oracle {

    private final List<Place> places;
    private final Function<Mode, Observation> runner;
    private final Observation alone;
    private final SingletonSupplier<Observation> enclosed;

    Oracle(Step program, Function<Mode, Observation> runner) {
        this.places = Place.allOf(program);
        this.runner = runner;
        this.alone = runner.apply(Mode.ALONE);
        this.enclosed = SingletonSupplier.of(() -> runner.apply(Mode.ENCLOSED));
    }

    Observation alone() {
        return alone;
    }

    Verdict judge(Mode mode) {
        Observation actual = runner.apply(mode);
        if (!applies(Excuse.UNDETERMINED_TABLES, mode, actual)) {
            return judge(mode, actual);
        }
        return judge(mode, actual.with(Aspect.LOST_ENTITIES, List.of())).needing(Excuse.UNDETERMINED_TABLES);
    }

    private Verdict judge(Mode mode, Observation actual) {
        Observation expected = mode.rollsBack() ? alone.rolledBack() : alone;
        List<Difference> differences = differences(expected, actual);
        if (differences.isEmpty() || mode == Mode.UNANNOTATED) {
            return new Verdict(Set.of(), differences);
        }
        Set<Excuse> excuses = EnumSet.noneOf(Excuse.class);
        Stream.of(Excuse.values())
                .filter(excuse -> applies(excuse, mode, actual))
                .forEach(excuses::add);
        List<Place> warned = placesOf(excuses, excuse -> !excuse.isRejection());
        List<Place> rejected = placesOf(excuses, Excuse::isRejection);
        if (!rejected.isEmpty()) {
            return new Verdict(excuses, afterRejection(rejected.get(0), actual, warned));
        }
        if (actual.hasFailed()) {
            // The exception explains why the effects differ.
            return new Verdict(Set.of(), differences.subList(0, 1));
        }
        return new Verdict(excuses, allowingEnclosed(expected, actual, warned));
    }

    private boolean applies(Excuse excuse, Mode mode, Observation actual) {
        return excuse.appliesTo(mode, actual) && places.stream().anyMatch(excuse::isAbout);
    }

    /**
     * The transaction must have rolled back, and the steps before the rejected one must have given their results. The exception can come from
     * any later step, or from the commit, so the run shows how far the program got.
     */
    private List<Difference> afterRejection(Place rejected, Observation actual, List<Place> warned) {
        Set<String> earlier = places.stream()
                .takeWhile(place -> !place.equals(rejected))
                .map(Place::path)
                .filter(path -> !rejected.path().startsWith(path))
                .collect(Collectors.toSet());
        Predicate<String> isEarlier = result -> earlier.contains(Journal.stepOf(result));
        Observation expected = rolledBackAfter(
                place -> earlier.contains(place.path()) || actual.returned().contains(place.path()));
        return allowingEnclosed(
                expected.keeping(Aspect.RESULTS, isEarlier).with(Aspect.EXCEPTION, actual.get(Aspect.EXCEPTION)),
                actual.keeping(Aspect.RESULTS, isEarlier),
                warned);
    }

    /** What remains of the run alone if only some steps return. Independent work commits unless the exception ends its transaction. */
    private Observation rolledBackAfter(Predicate<Place> hasReturned) {
        Predicate<String> hasRun = entry -> hasReturned.test(placeOf(entry));
        return alone.rolledBack()
                .keeping(Aspect.ROWS, hasRun)
                .keeping(Aspect.CALLBACKS, hasRun)
                .committingOnly(entry -> places.stream()
                        .filter(placeOf(entry)::isInTransactionOf)
                        .allMatch(hasReturned));
    }

    /** Returns the innermost step that a row or callback names. */
    private Place placeOf(String entry) {
        return places.stream()
                .filter(place -> place.isNamedIn(entry))
                .reduce((outer, inner) -> inner)
                .orElseThrow();
    }

    private List<Difference> allowingEnclosed(Observation expected, Observation actual, List<Place> warned) {
        Observation wanted = expected.without(warned);
        Observation seen = actual.without(warned);
        if (wanted.get(Aspect.RESULTS).equals(seen.get(Aspect.RESULTS)) || !isEnclosedAModel()) {
            return differences(wanted, seen);
        }
        Observation other = enclosed.obtain().without(warned);
        Predicate<String> differsFromEnclosed =
                result -> !resultsOf(Journal.stepOf(result), seen).equals(resultsOf(Journal.stepOf(result), other));
        return differences(
                wanted.keeping(Aspect.RESULTS, differsFromEnclosed), seen.keeping(Aspect.RESULTS, differsFromEnclosed));
    }

    /** One transaction also keeps its first route and the writes of failed methods, which joined connections must not. */
    private boolean isEnclosedAModel() {
        return places.stream().map(Place::step).noneMatch(step -> step.is("route") || step.rollsBack());
    }

    private List<Difference> differences(Observation expected, Observation actual) {
        Observation wanted = comparable(expected);
        Observation seen = comparable(actual);
        return Stream.of(Aspect.values())
                .filter(aspect -> !wanted.get(aspect).equals(seen.get(aspect)))
                .map(aspect -> new Difference(aspect, wanted.get(aspect), seen))
                .toList();
    }

    /** Separates which callbacks ran from their order. */
    private Observation comparable(Observation run) {
        List<String> callbacks = run.get(Aspect.CALLBACKS);
        return run.with(Aspect.CALLBACKS, callbacks.stream().sorted().toList())
                .with(Aspect.CALLBACK_ORDER, new CallbackOrder(alone.get(Aspect.CALLBACKS)).sequencesIn(callbacks));
    }

    private List<Place> placesOf(Set<Excuse> excuses, Predicate<Excuse> kind) {
        return places.stream()
                .filter(place -> excuses.stream().filter(kind).anyMatch(excuse -> excuse.isAbout(place)))
                .toList();
    }

    private static List<String> resultsOf(String step, Observation run) {
        return run.get(Aspect.RESULTS).stream()
                .filter(result -> Journal.stepOf(result).equals(step))
                .toList();
    }
}
