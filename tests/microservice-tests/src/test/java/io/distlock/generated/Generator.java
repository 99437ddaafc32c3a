package io.distlock.generated;

import io.distlock.generated.Options.Item;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Builds the program of a seed. Each seed uses only a few operations, so that they interact and one fault does not hide the others. */
final class Generator {

    private static final int DEPTH_MAX = 4;
    private static final int ATTEMPTS_MAX = 30;
    private static final int FAVORITE_PERCENT = 80;

    private final SplittableRandom random;
    private final int commonPercent;
    private final List<String> operations = new ArrayList<>();
    private final List<Object> favorites = new ArrayList<>();

    private Generator(long seed) {

        random = new SplittableRandom(seed);
        commonPercent = random.nextInt(30, 90);
        List<Theme> themes = Theme.all();
        Theme main = themes.get(Math.floorMod(seed, themes.size()));
        operations.addAll(main.operations());
        random.ints(main.favorites().isEmpty() ? random.nextInt(3) : 0, 0, themes.size())
                .forEach(theme -> operations.addAll(themes.get(theme).operations()));
        favorites.addAll(main.favorites());
        // Steps only interact if they use the same cache.
        favorites.add(List.of(Item.values()).get(random.nextInt(Item.values().length)));
    }

    static Step program(long seed) {
        Generator generator = new Generator(seed);
        return generator.filled(
                Stream.generate(() -> generator.call("request"))
                        .filter(Limits::allow)
                        .findFirst()
                        .orElseThrow(),
                new Position(List.of()));
    }

    /** An operation that is not allowed at its position gets a transaction around it, if that helps. */
    private Step filled(Step block, Position outside) {
        Position inside = outside.enter(block);
        int size = inside.depth() == 1 ? random.nextInt(3, 7) : random.nextInt(1, 4);
        List<Step> body = new ArrayList<>();
        block.body().forEach(step -> body.add(step.isBlock() ? filled(step, inside) : step));
        for (int i = body.size(); i < size; i++) {
            boolean nests = inside.depth() < DEPTH_MAX && random.nextInt(3) == 0;
            Stream.generate(() -> call(nests ? "transaction" : operations.get(random.nextInt(operations.size()))))
                    .limit(ATTEMPTS_MAX)
                    .map(step -> Limits.allow(step, inside) || nests
                            ? step
                            : call("transaction").withBody(List.of(step)))
                    .filter(step -> Limits.allow(step, inside) && (!step.isBlock() || inside.depth() < DEPTH_MAX))
                    .findFirst()
                    .ifPresent(step -> body.add(step.isBlock() ? filled(step, inside) : step));
        }
        return block.withBody(body);
    }

    private Step call(String name) {
        Method operation = Step.operationNamed(name);
        List<Object> arguments = Stream.of(operation.getParameterTypes())
                .filter(Class::isEnum)
                .map(type -> argument(type, name.equals("transaction") || name.equals("request")))
                .toList();
        return new Step(operation, arguments, List.of());
    }

    /** @param prefersFirst whether the first constant is by far the most common in applications */
    private Object argument(Class<?> type, boolean prefersFirst) {
        List<Object> favored = favorites.stream().filter(type::isInstance).toList();
        if (!favored.isEmpty() && random.nextInt(100) < FAVORITE_PERCENT) {
            return favored.get(random.nextInt(favored.size()));
        }
        Object[] values = type.getEnumConstants();
        return values[prefersFirst && random.nextInt(100) < commonPercent ? 0 : random.nextInt(values.length)];
    }
}
