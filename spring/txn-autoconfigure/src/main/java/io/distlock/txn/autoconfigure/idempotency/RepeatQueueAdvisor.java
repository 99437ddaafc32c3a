package io.distlock.txn.autoconfigure.idempotency;

import java.lang.reflect.Method;
import java.util.Objects;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.StaticMethodMatcherPointcutAdvisor;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.function.SingletonSupplier;

/** Lets repeats wait before their transaction begins. It looks up its beans at the first call. Thread-safe. */
final class RepeatQueueAdvisor extends StaticMethodMatcherPointcutAdvisor {

    private static final long serialVersionUID = 1L;

    /** Inside a lock, whose own wait time applies, and outside a distributed transaction. */
    private static final int ORDER = LOWEST_PRECEDENCE - 75;

    RepeatQueueAdvisor(BeanFactory beans) {
        Supplier<IdempotentMethods> methods = SingletonSupplier.of(() -> beans.getBean(IdempotentMethods.class));
        setOrder(ORDER);
        setClassFilter(new IdempotentAnnotation()::isCandidate);
        setAdvice((MethodInterceptor) invocation -> methods.get()
                .get(
                        invocation.getMethod(),
                        AopProxyUtils.ultimateTargetClass(Objects.requireNonNull(invocation.getThis())))
                .queue(invocation));
    }

    @Override
    public boolean matches(Method method, Class<?> targetClass) {
        return IdempotentAnnotation.on(method, targetClass).isPresent();
    }
}
