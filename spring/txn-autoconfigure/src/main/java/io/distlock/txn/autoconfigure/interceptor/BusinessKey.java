package io.distlock.txn.autoconfigure.interceptor;

import io.distlock.diagnostics.Detail;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.spring.proxy.Findings;
import io.distlock.spring.spel.ExpressionScope;
import io.distlock.spring.spel.ExpressionVariables;
import io.distlock.spring.spel.MethodExpression;
import io.distlock.spring.spel.MethodParameters;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.autoconfigure.OutsideText;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ObjectUtils;

/** The {@code businessKey} expression of one method. It only serves diagnosis, so its failure never fails the method. Thread-safe. */
final class BusinessKey {

    private final Method method;
    private final MethodExpression expression;
    private final Problems problems;

    BusinessKey(Method method, String text, ExpressionVariables variables, Problems problems) {
        this.problems = problems;
        this.method = method;
        Object annotated = MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY)
                .get(DistributedTransaction.class)
                .getSource();
        this.expression = MethodExpression.parse(
                ExpressionScope.of(
                        DistributedTransaction.class,
                        method,
                        MethodParameters.of(method, annotated),
                        variables,
                        problems),
                "businessKey",
                text);
    }

    Optional<String> of(@Nullable Object[] arguments) {
        try {
            Object key = ObjectUtils.unwrapOptional(expression.evaluate(Arrays.asList(arguments)));
            return Optional.ofNullable(key).map(ObjectUtils::nullSafeToString).filter(text -> !text.isEmpty());
        } catch (Exception | StackOverflowError | LinkageError e) { // toString() of an entity can be cyclic

            problems.report(
                    TransactionProblem.BUSINESS_KEY_FAILED, Findings.describe(method), new Detail(OutsideText.of(e)));
            return Optional.empty();
        }
    }
}
