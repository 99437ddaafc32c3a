package io.distlock.lock.interceptor.operation;

import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.expression.EvaluationException;
import org.springframework.expression.ParseException;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.expression.spel.support.SimpleEvaluationContext;

/**
 * A SpEL expression of an annotation over the arguments of its method. It may read properties and call instance methods of
 * the arguments; types, constructors, beans, assignments and a root object do not exist for it. Arguments are values: their
 * text is never parsed. Thread-safe.
 */
public final class MethodExpression {

    private static final SpelExpressionParser PARSER = new SpelExpressionParser();

    private final ExpressionTypes types;
    private final SpelExpression expression;
    private final ResolvableType type;

    /** Which argument each of its variables stands for. */
    private final Map<String, Integer> variables;

    /** Makes a context for each call. What it has found out about the types of arguments stays. */
    private final SimpleEvaluationContext.Builder contexts =
            SimpleEvaluationContext.forReadOnlyDataBinding().withInstanceMethods();

    private MethodExpression(
            ExpressionTypes types, SpelExpression expression, ResolvableType type, Map<String, Integer> variables) {
        this.types = types;
        this.expression = expression;
        this.type = type;
        this.variables = variables;
    }

    /** @throws DistributedLockConfigurationException if the text is no expression, or asks for what it may not have */
    public static MethodExpression parse(Method method, String attribute, String text, MethodParameters parameters) {
        SpelExpression expression;
        try {
            expression = PARSER.parseRaw(text);
        } catch (ParseException | IllegalStateException e) {
            throw new DistributedLockConfigurationException(
                    method,
                    "%s = \"%s\" is not an expression: %s".formatted(attribute, text, e.getMessage()),
                    "Write a SpEL expression over the arguments, as #order.sku, without #{...}; text goes in quotes: 'text'.",
                    e);
        }
        new ExpressionRules(method, attribute, text, parameters).check(expression.getAST());
        ExpressionTypes types = new ExpressionTypes(method, attribute, text, parameters);
        ResolvableType type = types.check(expression.getAST());
        Map<String, Integer> variables = new HashMap<>();
        addVariables(expression.getAST(), parameters, variables);
        return new MethodExpression(types, expression, type, variables);
    }

    private static void addVariables(SpelNode node, MethodParameters parameters, Map<String, Integer> variables) {
        if (node instanceof VariableReference) {
            String name = node.toStringAST().substring(1);
            parameters.index(name).ifPresent(index -> variables.put(name, index));
        }
        for (int i = 0; i < node.getChildCount(); i++) {
            addVariables(node.getChild(i), parameters, variables);
        }
    }

    /** Declared type of the result, {@link ResolvableType#NONE} if only a call can tell. */
    ResolvableType type() {
        return type;
    }

    IdentityKeyCheck newIdentityCheck() {
        return new IdentityKeyCheck(expression.getAST(), types);
    }

    CollectionKeyCheck newCollectionCheck() {
        return new CollectionKeyCheck(expression.getAST(), types);
    }

    /** Says that it can never give what is needed. */
    DistributedLockConfigurationException refusal(String action) {
        return new DistributedLockConfigurationException(
                types.method(), "%s = \"%s\" gives %s".formatted(types.attribute(), types.text(), type), action);
    }

    /** @throws IllegalArgumentException if the evaluation fails for these arguments */
    @Nullable
    Object evaluate(@Nullable Object[] arguments) {
        if (variables.size() == 1 && expression.getAST() instanceof VariableReference) { // as most keys are
            return arguments[variables.values().iterator().next()];
        }
        SimpleEvaluationContext context = contexts.build();
        variables.forEach((name, index) -> context.setVariable(name, arguments[index]));
        try {
            return expression.getValue(context);
        } catch (EvaluationException | IllegalStateException e) {
            throw new IllegalArgumentException("%s failed: %s".formatted(this, e.getMessage()), e);
        }
    }

    @Override
    public String toString() {
        return "%s \"%s\" of @DistributedLock on %s"
                .formatted(
                        types.attribute(),
                        types.text(),
                        DistributedLockConfigurationException.describe(types.method()));
    }
}
