package io.distlock.generated;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Reduces a failing program until no step can be removed, unwrapped or given a simpler argument. */
final class Shrinker {

    private Shrinker() {}

    static Step shrink(Step program, Predicate<Step> fails) {
        return variants(program).stream()
                .sorted(Comparator.comparingLong(variant -> variant.flattened().count()))
                .filter(fails)
                .findFirst()
                .map(smaller -> shrink(smaller, fails))
                .orElse(program);
    }

    private static Set<Step> variants(Step step) {
        Set<Step> variants = new LinkedHashSet<>();
        List<Step> body = step.body();
        for (int i = 0; i < body.size(); i++) {
            variants.add(step.withBody(List.of(body.get(i))));
            variants.add(step.withBody(replaced(body, i, List.of())));
            variants.add(step.withBody(replaced(body, i, body.get(i).body())));
            for (Step variant : variants(body.get(i))) {
                variants.add(step.withBody(replaced(body, i, List.of(variant))));
            }
        }
        for (int i = 0; i < step.arguments().size(); i++) {
            variants.add(
                    new Step(step.operation(), replaced(step.arguments(), i, List.of(step.simplestArgument(i))), body));
        }
        variants.remove(step);
        return variants;
    }

    private static <T> List<T> replaced(List<T> list, int index, List<T> replacement) {
        List<T> copy = new ArrayList<>(list);
        copy.remove(index);
        copy.addAll(index, replacement);
        return copy;
    }
}
