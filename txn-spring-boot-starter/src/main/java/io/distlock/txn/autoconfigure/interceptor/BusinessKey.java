package io.distlock.txn.autoconfigure.interceptor;

import io.distlock.spring.spel.ExpressionScope;
import io.distlock.spring.spel.ExpressionVariables;
import io.distlock.spring.spel.MethodExpression;
import io.distlock.spring.spel.MethodParameters;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.autoconfigure.OutsideText;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ObjectUtils;

/** The {@code businessKey} expression of one method. It only serves diagnosis, so its failure never fails the method. Thread-safe. */
final class BusinessKey {

    private static final Log logger = LogFactory.getLog(BusinessKey.class);

    private final Method method;
    private final MethodExpression expression;
    private final AtomicBoolean warned = new AtomicBoolean();

    BusinessKey(Method method, String text, ExpressionVariables variables) {
        this.method = method;
        Object annotated = MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY)
                .get(DistributedTransaction.class)
                .getSource();
        this.expression = MethodExpression.parse(
                ExpressionScope.of(
                        DistributedTransaction.class, method, MethodParameters.of(method, annotated), variables),
                "businessKey",
                text);
    }

    Optional<String> of(@Nullable Object[] arguments) {
        try {
            Object key = ObjectUtils.unwrapOptional(expression.evaluate(Arrays.asList(arguments)));
            return Optional.ofNullable(key).map(ObjectUtils::nullSafeToString).filter(text -> !text.isEmpty());
        } catch (Exception | StackOverflowError | LinkageError e) { // toString() of an entity can be cyclic
            if (!warned.getAndSet(true)) {
                logger.warn("%s runs without a business key: %s. Use ?. in businessKey for values that can be null"
                        .formatted(DistributedTransactionConfigurationException.describe(method), OutsideText.of(e)));
            }
            return Optional.empty();
        }
    }
}
