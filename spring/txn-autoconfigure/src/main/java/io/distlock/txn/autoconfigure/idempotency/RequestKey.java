package io.distlock.txn.autoconfigure.idempotency;

import io.distlock.spring.spel.ExpressionScope;
import io.distlock.spring.spel.MethodExpression;
import io.distlock.txn.InvalidIdempotencyKeyException;
import io.distlock.txn.idempotency.Request;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.CompoundExpression;
import org.springframework.expression.spel.ast.InlineList;
import org.springframework.expression.spel.ast.OpPlus;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.util.ClassUtils;
import org.springframework.util.ObjectUtils;

/** Evaluates the key expression of one method, and rejects keys that would not identify a request. Thread-safe. */
final class RequestKey {

    private final String service;
    private final String name;
    private final MethodExpression key;
    private final List<MethodExpression> operands = new ArrayList<>();

    RequestKey(String service, String name, MethodExpression key) {
        this.service = service;
        this.name = name;
        this.key = key;
        addOperands(key.root(), key.types().scope());
    }

    String service() {
        return service;
    }

    /** The name of the operation. */
    String name() {
        return name;
    }

    /** Such a bean may run a query, so the key must be evaluated only once, and in the transaction. */
    boolean usesVariableBeans() {
        return key.usesVariableBeans();
    }

    /** Returns the {@linkplain Request#idOf ID} of a call. */
    String idOf(@Nullable Object[] arguments) {
        return Request.idOf(service, name, of(Arrays.asList(arguments)));
    }

    @Nullable
    Object of(List<@Nullable Object> arguments) {
        operands.forEach(operand -> requireText(evaluate(operand, arguments)));
        return ObjectUtils.unwrapOptional(evaluate(key, arguments));
    }

    /** The identity of an object would give each repeat a new key. */
    private void requireText(@Nullable Object operand) {
        Request.requireValid(name, operand);
        if (operand != null
                && !operand.getClass().isArray() // SpEL joins its elements
                && ClassUtils.getMethod(operand.getClass(), "toString").getDeclaringClass() == Object.class) {
            throw new IllegalArgumentException(
                    "The key of '%s' concatenates a %s, which has no toString(). Write the key as a list, such as {#tenant, #id}"
                            .formatted(name, operand.getClass().getName()));
        }
    }

    /** The usual cause of a failure is a missing value. Its message could quote another one. */
    private static @Nullable Object evaluate(MethodExpression expression, List<@Nullable Object> arguments) {
        try {
            return expression.evaluate(arguments);
        } catch (IllegalArgumentException e) {
            throw new InvalidIdempotencyKeyException(
                    "The %s cannot be evaluated, probably because a value is null".formatted(expression));
        }
    }

    /** Concatenation turns a missing value into text, which all requests without a key would share. */
    private void addOperands(SpelNode node, ExpressionScope scope) {
        if (!(node instanceof OpPlus || node instanceof InlineList)) {
            return;
        }
        for (int i = 0; i < node.getChildCount(); i++) {
            SpelNode operand = node.getChild(i);
            if (node instanceof OpPlus
                    && (operand instanceof VariableReference || operand instanceof CompoundExpression)) {
                operands.add(MethodExpression.parse(scope, "key", operand.toStringAST()));
            }
            addOperands(operand, scope);
        }
    }
}
