package io.distlock.txn.autoconfigure.interceptor;

import io.distlock.txn.autoconfigure.OutsideText;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.context.expression.MethodBasedEvaluationContext;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.expression.Expression;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.util.ObjectUtils;

/** The {@code businessKey} expression of one method. It only serves diagnosis, so its failure never fails the method. Thread-safe. */
final class BusinessKey {

    private static final Log logger = LogFactory.getLog(BusinessKey.class);

    private final Method method;
    private final Expression expression;
    private final AtomicBoolean warned = new AtomicBoolean();

    BusinessKey(Method method, String text) {
        this.method = method;
        this.expression = new SpelExpressionParser().parseExpression(text);
    }

    @SuppressWarnings("NullAway")
    Optional<String> of(@Nullable Object[] arguments) {
        try {
            Object key = ObjectUtils.unwrapOptional(expression.getValue(
                    new MethodBasedEvaluationContext("", method, arguments, new DefaultParameterNameDiscoverer())));
            return Optional.ofNullable(key).map(ObjectUtils::nullSafeToString).filter(text -> !text.isEmpty());
        } catch (RuntimeException e) {
            if (!warned.getAndSet(true)) {
                logger.warn("%s runs without a business key: %s. Use ?. in businessKey for values that can be null"
                        .formatted(DistributedTransactionConfigurationException.describe(method), OutsideText.of(e)));
            }
            return Optional.empty();
        }
    }
}
