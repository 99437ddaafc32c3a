package io.distlock.benchmarks.aged;

import io.distlock.benchmarks.measure.Comparison;
import io.distlock.benchmarks.measure.Subject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;

/**
 * Compares aged stores with empty ones, and fails if a case misses its target. {@code --only} is a regular expression here.
 *
 * @param databases those of the cleanup: {@code postgresql}, {@code mysql} or both
 */
public record Aged(List<String> databases) implements Subject {

    private static final String HEAD = "| Case | Empty store | Aged store | Target |\n|---|---|---|---|";

    @Override
    public void compare(Comparison comparison) throws Exception {
        Map<String, Callable<Result>> cases = cases();
        cases.keySet().removeIf(Pattern.compile(comparison.only()).asPredicate().negate());
        if (cases.isEmpty()) {
            throw new IllegalArgumentException("None of " + cases().keySet() + " matches " + comparison.only());
        }
        System.out.println(HEAD);
        List<String> table = new ArrayList<>(List.of(HEAD));
        List<String> missed = new ArrayList<>();
        for (Map.Entry<String, Callable<Result>> one : cases.entrySet()) {
            Result result = one.getValue().call();
            String row = "| %s | %s | %s | %s |"
                    .formatted(one.getKey(), result.empty(), result.aged(), result.meetsTarget() ? "met" : "missed");
            System.out.println(row);
            table.add(row);
            Files.write(Files.createDirectories(Path.of("target", "benchmarks")).resolve("aged.txt"), table);
            if (!result.meetsTarget()) {
                missed.add(one.getKey());
            }
        }
        if (!missed.isEmpty()) {
            throw new IllegalStateException("These cases missed their target: " + missed);
        }
    }

    private Map<String, Callable<Result>> cases() {
        Map<String, Callable<Result>> cases = new LinkedHashMap<>();
        cases.put("messages-ordered-few", new LongSnapshot(true, true));
        cases.put("messages-ordered-many", new LongSnapshot(true, false));
        cases.put("messages-unordered", new LongSnapshot(false, true));
        cases.put("listing", new EmptyContainers());
        databases.forEach(database -> cases.put("cleanup-" + database, new ExpiredRequests(database)));
        return cases;
    }
}
