package io.distlock.behavior;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Observations as lines of text. Each line names its context, so the order of the lines has no meaning. Confined to one thread. */
final class Recording {

    private final List<String> lines = new ArrayList<>();

    void add(String section, String subject, Object value) {
        lines.add("%s | %s: %s"
                .formatted(section, subject, value)
                .replaceAll("\\s+", " ")
                .strip());
    }

    void addAll(String section, String subject, Stream<String> values) {
        values.sorted().forEach(value -> add(section, subject, value));
    }

    List<String> lines() {
        return List.copyOf(lines);
    }
}
