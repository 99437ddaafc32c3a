package io.distlock.txn.autoconfigure.idempotency;

import io.distlock.txn.autoconfigure.interceptor.HarmlessRejection;
import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.StaticMethodMatcherPointcutAdvisor;
import org.springframework.transaction.interceptor.BeanFactoryTransactionAttributeSourceAdvisor;

/**
 * Keeps a {@link HarmlessRejection} from marking the caller's transaction. It directly follows the advice of {@code @Transactional}. No order
 * value expresses that, so it is added to the finished proxy. Thread-safe.
 */
final class RejectionAdvisor extends StaticMethodMatcherPointcutAdvisor {

    private static final long serialVersionUID = 1L;

    private RejectionAdvisor() {
        setAdvice((MethodInterceptor) invocation -> {
            try {
                return invocation.proceed();
            } catch (RuntimeException e) {
                HarmlessRejection.spareCaller(invocation, e);
                throw e;
            }
        });
    }

    /** Idempotent. */
    static void addTo(Advised proxy) {
        if (!proxy.isFrozen() && Stream.of(proxy.getAdvisors()).noneMatch(RejectionAdvisor.class::isInstance)) {
            Stream.of(proxy.getAdvisors())
                    .filter(BeanFactoryTransactionAttributeSourceAdvisor.class::isInstance)
                    .findFirst()
                    .ifPresent(local -> proxy.addAdvisor(proxy.indexOf(local) + 1, new RejectionAdvisor()));
        }
    }

    @Override
    public boolean matches(Method method, Class<?> targetClass) {
        return IdempotentAnnotation.on(method, targetClass).isPresent();
    }
}
