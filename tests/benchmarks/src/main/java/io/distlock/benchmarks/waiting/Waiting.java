package io.distlock.benchmarks.waiting;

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

/** Runs each case beside its control, and fails if one misses its target. {@code --only} is a regular expression here. */
public final class Waiting implements Subject {

    private static final String HEAD = "| Case | Figures | Target |\n|---|---|---|";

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
            String row = "| %s | %s | %s |"
                    .formatted(one.getKey(), result.figures(), result.meetsTarget() ? "met" : "missed");
            System.out.println(row);
            table.add(row);
            Files.write(Files.createDirectories(Path.of("target", "benchmarks")).resolve("waiting.txt"), table);
            if (!result.meetsTarget()) {
                missed.add(one.getKey());
            }
        }
        if (!missed.isEmpty()) {
            throw new IllegalStateException("These cases missed their target: " + missed);
        }
    }

    private static Map<String, Callable<Result>> cases() {
        Map<String, Callable<Result>> cases = new LinkedHashMap<>();
        cases.put("retry-pool-10", new RetriedOrders(Shop.DEFAULT_POOL_SIZE, 0.8));
        cases.put("retry-pool-20", new RetriedOrders(20, 0.8));
        cases.put("full-server", new FullServer());
        cases.put("locked-calls", new LockedCalls(500, Orders.Caller::recordAll));
        List<String> fencing = List.of("--distlock.fencing.jdbc.enabled=true", "--distlock.initialize-schema=always");
        cases.put("locked-calls-fenced", new LockedCalls(50, Orders.Caller::recordAll, fencing));
        cases.put("locked-calls-audited", new LockedCalls(200, Orders.Caller::recordAllWithAudit));
        cases.put("locked-calls-callbacks", new LockedCalls(300, Orders.Caller::recordAllWithCallbacks));
        cases.put("optimistic-calls", new LockedCalls(200, Orders.Caller::recordAllOptimistically));
        cases.put("service-unreachable", new ReturningService(false));
        cases.put("service-restart", new ReturningService(true));
        return cases;
    }
}
