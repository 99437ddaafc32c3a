package io.distlock.lock.interceptor.operation;

import io.distlock.spring.spel.MethodExpression;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The expression that says whether a call needs the lock. */
public record ConditionExpression(MethodExpression expression) {

    /** @throws DistributedLockConfigurationException if it can never give a boolean */
    public ConditionExpression {
        Class<?> type = expression.type().toClass();
        if (!type.isAssignableFrom(Boolean.class) && type != boolean.class) {
            throw expression.refusal("A condition is true or false: compare the value with another.");
        }
    }

    /** @throws IllegalArgumentException if the result is not a boolean */
    public boolean test(@Nullable Object[] arguments) {
        Object value = expression.evaluate(Arrays.asList(arguments));
        if (value instanceof Boolean needed) {
            return needed;
        }
        throw new IllegalArgumentException("%s gave %s; a condition is true or false"
                .formatted(
                        expression,
                        value == null ? "null" : "a " + value.getClass().getName()));
    }
}
