package io.distlock.txn.autoconfigure.interceptor;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.StaticMethodMatcherPointcutAdvisor;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.transaction.interceptor.TransactionInterceptor;

/**
 * Passes each attempt of an annotated method to {@link Attempts}. It follows the last foreign advice that is inside the distributed
 * transaction and outside {@code @Transactional}. No order value expresses that, so it is added to the finished proxy: behind each foreign
 * advisor, for the methods on which that one is the last. Thread-safe.
 */
final class AttemptAdvisor extends StaticMethodMatcherPointcutAdvisor {

    private static final long serialVersionUID = 1L;

    private final transient List<Advisor> chain;
    private final transient Advisor foreign;

    /** @param chain the proxy's advisors, from that of the distributed transaction on */
    private AttemptAdvisor(List<Advisor> chain, Advisor foreign) {
        this.chain = chain;
        this.foreign = foreign;
        setAdvice((MethodInterceptor)
                invocation -> Attempts.runOne(invocation, failure -> rollsBackLocally(invocation, failure)));
    }

    /** Idempotent. */
    static void addTo(Advised proxy) {
        Stream.of(proxy.getAdvisors()).filter(AttemptAdvisor.class::isInstance).forEach(proxy::removeAdvisor);
        List<Advisor> chain = Stream.of(proxy.getAdvisors())
                .dropWhile(advisor -> !(advisor instanceof DistributedTransactionAdvisor))
                .toList();
        chain.stream()
                .filter(AttemptAdvisor::isForeign)
                .forEach(foreign -> proxy.addAdvisor(proxy.indexOf(foreign) + 1, new AttemptAdvisor(chain, foreign)));
    }

    @Override
    public boolean matches(Method method, Class<?> type) {
        return applies(chain.get(0), method, type)
                && chain.stream()
                        .skip(1)
                        .filter(advisor -> applies(advisor, method, type))
                        .takeWhile(Predicate.not(AttemptAdvisor::isPartOfAttempt))
                        .filter(AttemptAdvisor::isForeign)
                        .reduce((earlier, later) -> later)
                        .equals(Optional.of(foreign));
    }

    private boolean rollsBackLocally(MethodInvocation invocation, Throwable failure) {
        Class<?> type = AopUtils.getTargetClass(Objects.requireNonNull(invocation.getThis()));
        return chain.stream()
                .skip(1)
                .map(advisor -> advisor.getAdvice() instanceof TransactionInterceptor local
                        ? local.getTransactionAttributeSource()
                        : null)
                .filter(Objects::nonNull)
                .map(source -> source.getTransactionAttribute(invocation.getMethod(), type))
                .anyMatch(rules -> rules != null && rules.rollbackOn(failure));
    }

    /** Such advice keeps the state of one transaction. */
    private static boolean isPartOfAttempt(Advisor advisor) {
        return advisor.getAdvice() instanceof TransactionInterceptor
                || advisor.getClass().getName().startsWith("io.distlock.");
    }

    /** Spring's caching neither repeats a method nor hides its exception. */
    private static boolean isForeign(Advisor advisor) {
        return !isPartOfAttempt(advisor) && !(advisor.getAdvice() instanceof CacheAspectSupport);
    }

    private static boolean applies(Advisor advisor, Method method, Class<?> type) {
        return !(advisor instanceof PointcutAdvisor selective)
                || (selective.getPointcut().getClassFilter().matches(type)
                        && selective.getPointcut().getMethodMatcher().matches(method, type));
    }
}
