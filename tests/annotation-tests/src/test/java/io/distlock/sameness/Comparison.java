package io.distlock.sameness;

import io.distlock.sameness.Prediction.Effect;
import java.util.Set;

/** The outcomes of a flow without its locks and with them. */
record Comparison(Flow flow, Set<Effect> effects, Outcome expected, Outcome actual) {

    static Comparison of(Shop shop, Flow flow) {
        Prediction prediction = shop.prediction(flow);
        Outcome expected = shop.runWithoutLocks(flow, prediction);
        return new Comparison(flow, prediction.effects, expected, shop.runWithLocks(flow));
    }

    boolean differs() {
        return !expected.matches(actual);
    }

    /** Keeps shrinking from replacing one difference with another. */
    boolean differsLike(Comparison other) {
        return differs()
                && expected.ending().equals(other.expected.ending())
                && actual.ending().equals(other.actual.ending());
    }

    @Override
    public String toString() {
        return "%s\n  predicted effects: %s\n  expected: %s\n  actual: %s\n"
                .formatted(flow, effects, expected.without(actual), actual.without(expected));
    }
}
