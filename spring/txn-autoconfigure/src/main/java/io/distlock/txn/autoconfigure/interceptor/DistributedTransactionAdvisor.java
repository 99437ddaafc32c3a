package io.distlock.txn.autoconfigure.interceptor;

import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.spring.spel.ExpressionVariables;
import io.distlock.txn.autoconfigure.DistributedTransactionProperties;
import io.distlock.txn.autoconfigure.manager.SpringTransactionCoordinator;
import java.lang.reflect.Method;
import org.aopalliance.aop.Advice;
import org.springframework.aop.Pointcut;
import org.springframework.aop.support.AbstractPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.StringValueResolver;
import org.springframework.util.function.SingletonSupplier;

/**
 * Runs methods with {@link io.distlock.txn.DistributedTransaction} in a transaction. To be declared as a bean with the infrastructure role,
 * for Spring's auto-proxying. Makes the advice when the first annotated method is found, and asks for the manager with the first call. Thread-safe.
 */
public final class DistributedTransactionAdvisor extends AbstractPointcutAdvisor {

    private static final long serialVersionUID = 1L;

    private final transient Pointcut pointcut = new AnnotatedPointcut();
    private final transient SingletonSupplier<DistributedTransactionAttributeSource> attributes;
    private final transient SingletonSupplier<Advice> advice;

    /**
     * @param order after that of locks, before that of {@code @Transactional}
     * @param beans of the application, which are asked for the coordinator with the first call
     * @param placeholders resolves {@code ${...}} in attributes and throws where it cannot
     */
    public DistributedTransactionAdvisor(int order, BeanFactory beans, StringValueResolver placeholders) {
        setOrder(order);
        this.attributes = SingletonSupplier.of(() -> new DistributedTransactionAttributeSource(
                () -> beans.getBean(DistributedTransactionProperties.class).timeout(),
                placeholders,
                ExpressionVariables.of(beans),
                ApplicationProblems.of(beans)));
        this.advice = SingletonSupplier.of(() -> new DistributedTransactionInterceptor(
                attributes(),
                SingletonSupplier.of(
                        () -> beans.getBean(SpringTransactionCoordinator.class).manager()),
                SingletonSupplier.of(() ->
                        beans.getBean(DistributedTransactionProperties.class).completionTimeout()),
                ApplicationProblems.of(beans)));
    }

    @Override
    public Pointcut getPointcut() {
        return pointcut;
    }

    @Override
    public Advice getAdvice() {
        return advice.obtain();
    }

    DistributedTransactionAttributeSource attributes() {
        return attributes.obtain();
    }

    static final class AnnotatedPointcut extends StaticMethodMatcherPointcut {

        AnnotatedPointcut() {
            setClassFilter(DistributedTransactionAttributeSource::isCandidate);
        }

        @Override
        public boolean matches(Method method, Class<?> targetClass) {
            return DistributedTransactionAttributeSource.findAnnotation(method, targetClass)
                    .isPresent();
        }
    }
}
