package io.distlock.behavior;

import java.util.ArrayList;
import java.util.List;
import org.springframework.util.PatternMatchUtils;

/** Patterns of intended differences, in which {@code *} matches any text. */
record AcceptedDifferences(List<String> patterns) {

    /** Reads paragraphs that consist of a reason and its patterns. */
    static AcceptedDifferences parse(List<String> lines) {
        List<String> patterns = new ArrayList<>();
        boolean hasReason = false;
        for (String line : lines) {
            if (line.isBlank()) {
                hasReason = false;
            } else if (line.matches("Reason: \\S.*")) {
                hasReason = true;
            } else if (hasReason && line.matches("[+-] .+")) {
                patterns.add(line.strip());
            } else if (!line.startsWith("#")) {
                throw new IllegalArgumentException(
                        "Expected 'Reason: ...', followed by lines that begin with + or -, but found: " + line);
            }
        }
        return new AcceptedDifferences(List.copyOf(patterns));
    }

    boolean accepts(String difference) {
        return patterns.stream().anyMatch(pattern -> PatternMatchUtils.simpleMatch(pattern, difference));
    }
}
