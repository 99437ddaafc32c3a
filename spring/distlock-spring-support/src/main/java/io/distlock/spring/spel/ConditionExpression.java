package io.distlock.spring.spel;

import java.util.List;

/** The expression that says whether an annotation applies to a call. */
public record ConditionExpression(MethodExpression expression) {

    /** Throws the exception of its scope if it can never give a boolean. */
    public ConditionExpression {
        Class<?> type = expression.type().toClass();
        if (!type.isAssignableFrom(Boolean.class) && type != boolean.class) {
            throw expression.refusal("A condition is true or false: compare the value with another.");
        }
    }

    /** @throws IllegalArgumentException if the result is not a boolean */
    public boolean test(List<?> arguments) {
        Object value = expression.evaluate(arguments);
        if (value instanceof Boolean needed) {
            return needed;
        }
        throw new IllegalArgumentException("%s gave %s; a condition is true or false"
                .formatted(
                        expression,
                        value == null ? "null" : "a " + value.getClass().getName()));
    }
}
