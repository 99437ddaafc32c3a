package io.distlock.behavior;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Operations on multisets of lines: their order is irrelevant, but duplicates count. */
final class Lines {

    private Lines() {}

    static List<String> without(List<String> lines, List<String> removed) {
        List<String> rest = new ArrayList<>(lines);
        removed.forEach(rest::remove);
        return rest;
    }

    /** Returns each line with the second lowest of its frequencies. */
    static List<String> inAllButOne(List<List<String>> rounds) {
        List<String> usual = new ArrayList<>();
        rounds.stream().flatMap(List::stream).distinct().forEach(line -> {
            int[] frequencies = rounds.stream()
                    .mapToInt(round -> Collections.frequency(round, line))
                    .sorted()
                    .toArray();
            usual.addAll(Collections.nCopies(frequencies[1], line));
        });
        return usual;
    }
}
