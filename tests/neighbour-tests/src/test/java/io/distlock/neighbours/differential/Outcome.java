package io.distlock.neighbours.differential;

import java.util.List;

/**
 * What an application can observe of its work.
 *
 * @param rows how the committed rows differ from the initial ones
 * @param results the values that it read, and the classes of its exceptions
 */
record Outcome(List<String> rows, List<String> results, List<String> callbacks) {

    Outcome withRows(String... others) {
        return new Outcome(List.of(others), results, callbacks);
    }

    Outcome withResults(String... others) {
        return new Outcome(rows, List.of(others), callbacks);
    }

    Outcome withCallbacks(String... others) {
        return new Outcome(rows, results, List.of(others));
    }
}
