package io.distlock.diagnostics;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses the action of each problem. The most specific entry wins, and a problem without one has its default action.
 *
 * @param entries the action for an ID, for {@code <feature>.*} or for {@code *}
 * @param strict the value of {@code distlock.strict}
 */
public record ActionPolicy(Map<String, Action> entries, boolean strict) {

    public static final String STRICT = "distlock.strict";
    public static final String PREFIX = "distlock.diagnostics";
    public static final String ALL = "*";

    /** @param acceptance for a rejection, the sentence that says how to accept the problem */
    record Choice(Action action, String acceptance) {}

    public ActionPolicy {
        entries = Map.copyOf(entries);
    }

    /**
     * Reads the three lists of {@code distlock.diagnostics}. An entry of several lists gets the strictest of their actions, and can be a tag
     * as it is copied from a log.
     *
     * @param lists returns the entries of a property
     */
    public static ActionPolicy of(Function<String, List<String>> lists, boolean strict) {
        Map<String, Action> entries = new HashMap<>();
        for (Action action : Action.values()) {
            lists.apply(PREFIX + "." + action.key()).stream()
                    .map(entry -> entry.strip().toLowerCase(Locale.ROOT).replaceAll("^\\[?(distlock:)?|]$", ""))
                    .filter(entry -> !entry.isEmpty())
                    .forEach(entry -> entries.put(entry, action));
        }
        return new ActionPolicy(entries, strict);
    }

    /** Whether an entry can select that action for the problem. */
    public static boolean allows(Problem problem, Action action) {
        return switch (problem.definition().defaultAction()) {
            case ALWAYS_REJECTED -> action == Action.REJECT;
            case NEVER_REJECTED -> action != Action.REJECT;
            case REJECTED, WARN -> true;
        };
    }

    /** The entry that stands for all problems of the same feature. */
    public static String featureEntry(Problem problem) {
        return problem.definition().feature() + "." + ALL;
    }

    Choice choose(Problem problem) {
        Optional<String> entry = Stream.of(problem.id(), featureEntry(problem), ALL)
                .filter(entries::containsKey)
                .findFirst();
        Action action = entry.map(entries::get)
                .filter(listed -> allows(problem, listed))
                .orElseGet(() -> byDefault(problem));
        if (!allows(problem, Action.WARN)) {
            return new Choice(action, "No setting accepts this problem.");
        }
        String removal =
                entry.equals(Optional.of(problem.id())) ? "remove it from %s.reject and ".formatted(PREFIX) : "";
        return new Choice(
                action, "To accept this problem, %sset %s.".formatted(removal, lineThatAccepts(List.of(problem))));
    }

    /** Returns the setting that turns these problems into warnings, and keeps the entries that it already has. */
    public String lineThatAccepts(List<Problem> problems) {
        Stream<String> listed = entries.keySet().stream()
                .filter(entry -> entries.get(entry) == Action.WARN)
                .sorted();
        return Stream.concat(listed, problems.stream().map(Problem::id))
                .distinct()
                .collect(Collectors.joining(",", PREFIX + ".warn=", ""));
    }

    private Action byDefault(Problem problem) {
        return switch (problem.definition().defaultAction()) {
            case ALWAYS_REJECTED -> Action.REJECT;
            case REJECTED -> strict || problem.isRequested() ? Action.REJECT : Action.WARN;
            case WARN, NEVER_REJECTED -> Action.WARN;
        };
    }
}
