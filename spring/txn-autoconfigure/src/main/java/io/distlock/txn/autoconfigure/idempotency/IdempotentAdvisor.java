package io.distlock.txn.autoconfigure.idempotency;

import java.lang.reflect.Method;
import java.util.Objects;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.StaticMethodMatcherPointcutAdvisor;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.function.SingletonSupplier;

/** Intercepts idempotent methods inside their transaction. It looks up its beans at the first call. Thread-safe. */
final class IdempotentAdvisor extends StaticMethodMatcherPointcutAdvisor {

    private static final long serialVersionUID = 1L;

    IdempotentAdvisor(BeanFactory beans) {
        Supplier<IdempotentMethods> methods = SingletonSupplier.of(() -> beans.getBean(IdempotentMethods.class));
        setClassFilter(new IdempotentAnnotation()::isCandidate);
        setAdvice((MethodInterceptor) invocation -> {
            Object target = Objects.requireNonNull(invocation.getThis());
            if (target instanceof Advised inner && inner.indexOf(this) >= 0) {
                return invocation.proceed(); // a second proxy creator has applied this advisor again
            }
            return methods.get()
                    .get(invocation.getMethod(), AopProxyUtils.ultimateTargetClass(target))
                    .invoke(invocation);
        });
    }

    @Override
    public boolean matches(Method method, Class<?> targetClass) {
        return IdempotentAnnotation.on(method, targetClass).isPresent();
    }
}
