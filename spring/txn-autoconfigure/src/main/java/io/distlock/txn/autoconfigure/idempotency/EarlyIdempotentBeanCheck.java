package io.distlock.txn.autoconfigure.idempotency;

import io.distlock.spring.proxy.EarlyBeanCheck;
import java.lang.reflect.Method;

/** Rejects annotated beans that were created too early to be proxied. Thread-safe. */
final class EarlyIdempotentBeanCheck extends EarlyBeanCheck {

    EarlyIdempotentBeanCheck() {
        super(IdempotentValidator.class);
    }

    @Override
    protected void check(String beanName, Class<?> type) {
        for (Method method : IdempotentAnnotation.methodsOf(type)) {
            throw IdempotentAnnotation.invalid(
                    method, "bean '%s' was created before its proxy could be made".formatted(beanName), REMEDY);
        }
    }
}
