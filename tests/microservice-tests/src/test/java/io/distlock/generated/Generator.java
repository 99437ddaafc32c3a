package io.distlock.generated;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Builds the program of a seed. Each seed uses only a few operations, so that they interact and one fault does not hide the others. */
final class Generator {

    private static final int DEPTH_MAX = 4;
    private static final int ATTEMPTS_MAX = 30;
    private static final List<List<String>> THEMES = List.of(
            List.of("insert", "count", "increment"),
            List.of("insert", "count", "failingStatement"),
            List.of("count", "secondConnection"),
            List.of("route", "insert", "count", "findAccount", "changeAccount"),
            List.of("sessionSql", "withVariable", "insert"),
            List.of("persist", "nextNumbers"),
            List.of("findAccount", "changeAccount", "rejectedChange", "persist"),
            List.of("updateCached", "readCached", "readConcurrently", "readBeforeOutcome"),
            List.of("publish", "queue"));

    private final SplittableRandom random;
    private final int commonPercent;
    private final List<String> operations = new ArrayList<>();

    private Generator(long seed) {
        random = new SplittableRandom(seed);
        commonPercent = random.nextInt(30, 90);
        operations.addAll(THEMES.get(Math.floorMod(seed, THEMES.size())));
        random.ints(random.nextInt(3), 0, THEMES.size()).forEach(theme -> operations.addAll(THEMES.get(theme)));
    }

    static Step program(long seed) {
        Generator generator = new Generator(seed);
        Position root = new Position(List.of());
        return generator.filled(
                Stream.generate(() -> generator.call("request"))
                        .filter(root::allows)
                        .findFirst()
                        .orElseThrow(),
                root);
    }

    /** An operation that is not allowed at its position gets a transaction around it, if that helps. */
    private Step filled(Step block, Position outside) {
        Position inside = outside.enter(block);
        int size = inside.depth() == 1 ? random.nextInt(3, 7) : random.nextInt(1, 4);
        List<Step> body = new ArrayList<>();
        block.body().forEach(step -> body.add(step.isBlock() ? filled(step, inside) : step));
        for (int i = body.size(); i < size; i++) {
            boolean nests = random.nextInt(3) == 0;
            Stream.generate(() -> call(nests ? "transaction" : operations.get(random.nextInt(operations.size()))))
                    .limit(ATTEMPTS_MAX)
                    .map(step -> inside.allows(step) || nests
                            ? step
                            : call("transaction").withBody(List.of(step)))
                    .filter(step -> inside.allows(step) && (!step.isBlock() || inside.depth() < DEPTH_MAX))
                    .findFirst()
                    .ifPresent(step -> body.add(step.isBlock() ? filled(step, inside) : step));
        }
        return block.withBody(body);
    }

    /** Requests and transactions prefer the first constant of each argument, which is the most common in applications. */
    private Step call(String name) {
        Method operation = Stream.of(Work.class.getDeclaredMethods())
                .filter(method -> method.getName().equals(name))
                .findFirst()
                .orElseThrow();
        int percent = name.equals("transaction") || name.equals("request") ? commonPercent : 0;
        List<Object> arguments = Stream.of(operation.getParameterTypes())
                .filter(Class::isEnum)
                .<Object[]>map(Class::getEnumConstants)
                .map(values -> values[random.nextInt(100) < percent ? 0 : random.nextInt(values.length)])
                .toList();
        return new Step(operation, arguments, List.of());
    }
}
