package io.distlock.txn.autoconfigure.tcc;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.autoconfigure.manager.RunningStep;
import io.distlock.txn.tcc.TccAnnotations;
import io.distlock.txn.tcc.TryAttempts;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.StaticMethodMatcherPointcutAdvisor;
import org.springframework.util.ReflectionUtils;

/**
 * Surrounds the retry advice of a try, so that {@link TccAdvisor} runs all attempts of a call in one branch. Spring puts its retry advice
 * before every advisor bean, whatever their order, so this advisor is added to the finished proxy. Thread-safe.
 */
final class RetriedTryAdvisor extends StaticMethodMatcherPointcutAdvisor {

    private static final long serialVersionUID = 1L;

    /** The copies of an invocation that retry advice makes share their user attributes. */
    private static final String ATTRIBUTE = TryAttempts.class.getName();

    private RetriedTryAdvisor(Supplier<TransactionCoordinator> coordinator) {
        super((MethodInterceptor) invocation -> invoke(invocation, coordinator.get()));
    }

    /** Adds the advisor to a participant that has retried tries, once. */
    static void addTo(Object bean, Class<?> type, Supplier<TransactionCoordinator> coordinator, Problems problems) {
        if (Arrays.stream(ReflectionUtils.getAllDeclaredMethods(type))
                .noneMatch(method -> isRetriedTry(type, method))) {
            return;
        }
        if (!(bean instanceof Advised proxy) || proxy.isFrozen() || !has(proxy, TccAdvisor.class)) {
            problems.reportAtStartup(TccProblem.RETRY_AS_NEW_BRANCH, type.getName());
        } else if (!has(proxy, RetriedTryAdvisor.class)) {
            proxy.addAdvisor(0, new RetriedTryAdvisor(coordinator));
        }
    }

    /** Empty if the try is not retried, or its transaction began inside the retry advice. */
    static Optional<TryAttempts> attemptsOf(MethodInvocation invocation, TransactionCoordinator coordinator) {
        return Optional.ofNullable((TryAttempts) ((ProxyMethodInvocation) invocation).getUserAttribute(ATTRIBUTE))
                .filter(attempts ->
                        coordinator.current().map(RunningStep::enclosing).equals(Optional.of(attempts.transaction())));
    }

    @Override
    public boolean matches(Method method, Class<?> targetClass) {
        return isRetriedTry(targetClass, AopUtils.getMostSpecificMethod(method, targetClass));
    }

    private static @Nullable Object invoke(MethodInvocation invocation, TransactionCoordinator coordinator)
            throws Throwable {
        Optional<Transaction> transaction = coordinator.current().map(RunningStep::enclosing);
        if (transaction.isEmpty()) {
            return invocation.proceed();
        }
        try (TryAttempts attempts = new TryAttempts(transaction.get())) {
            ((ProxyMethodInvocation) invocation).setUserAttribute(ATTRIBUTE, attempts);
            return invocation.proceed();
        }
    }

    private static boolean isRetriedTry(Class<?> type, Method method) {
        return TccAnnotations.isTry(type, method) && RetryAnnotations.isRetried(type, method);
    }

    private static boolean has(Advised proxy, Class<?> advisor) {
        return Arrays.stream(proxy.getAdvisors()).anyMatch(advisor::isInstance);
    }
}
