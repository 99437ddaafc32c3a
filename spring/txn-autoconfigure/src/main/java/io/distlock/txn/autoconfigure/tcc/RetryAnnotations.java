package io.distlock.txn.autoconfigure.tcc;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.Confirm;
import io.distlock.txn.tcc.Fence;
import io.distlock.txn.tcc.TccAnnotations;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.aop.Advisor;
import org.springframework.aop.aspectj.AbstractAspectJAdvice;
import org.springframework.aop.framework.Advised;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ReflectionUtils;

/** Finds the annotations of retry libraries on participants, and reports those that are unsafe. Stateless. */
final class RetryAnnotations {

    /** Its advice runs before all others. */
    private static final String SPRING = "org.springframework.resilience.annotation.Retryable";

    /** By default, their advice runs after {@link TccAdvisor}, inside the local transaction. */
    private static final List<Library> OTHERS = List.of(
            new Library("org.springframework.retry.annotation.Retryable", "org\\.springframework\\.retry\\..*"),
            new Library(
                    "io.github.resilience4j.retry.annotation.Retry", "io\\.github\\.resilience4j\\..*\\.RetryAspect"));

    /** @param advice matches the class of its interceptor or aspect */
    private record Library(String annotation, String advice) {

        /** Whether the application has ordered its advice before the local transaction. */
        boolean runsOutside(Object bean) {
            return bean instanceof Advised proxy
                    && Stream.of(proxy.getAdvisors())
                            .takeWhile(advisor -> !(advisor instanceof TccAdvisor))
                            .map(Advisor::getAdvice)
                            .map(one -> one instanceof AbstractAspectJAdvice aspect
                                    ? aspect.getAspectJAdviceMethod()
                                            .getDeclaringClass()
                                            .getName()
                                    : one.getClass().getName())
                            .anyMatch(name -> name.matches(advice));
        }
    }

    private RetryAnnotations() {}

    static boolean isRetried(Class<?> type, Method method) {
        return has(type, method, SPRING) || othersOn(type, method).findAny().isPresent();
    }

    /** Reports retries that run inside the local transaction of a TCC method. */
    static void check(Object bean, Class<?> type, Fence fence, Problems problems) {
        if (fence != Fence.LOCAL_TX) {
            return;
        }
        for (Method method : ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS)) {
            if (TccAnnotations.isTry(type, method)
                    && othersOn(type, method).anyMatch(library -> !library.runsOutside(bean))) {
                report(
                        problems,
                        type,
                        method,
                        "Use @" + SPRING
                                + " (Spring Boot 4), which gives each attempt a local transaction of its own, or retry in the caller."
                                + " A retry around the transaction must exclude TransactionInDoubtException, unless its method is @Idempotent");
            } else if (isPhaseTwo(method) && isRetried(type, method)) {
                report(
                        problems,
                        type,
                        method,
                        "Annotate only the @Try method; a failed confirm or cancel is retried anyway");
            }
        }
    }

    private static void report(Problems problems, Class<?> type, Method method, String remedy) {
        problems.reportAtStartup(TccProblem.RETRY_IN_ONE_TRANSACTION, type.getName(), method.getName(), remedy);
    }

    static boolean isPhaseTwo(Method method) {
        return AnnotatedElementUtils.hasAnnotation(method, Confirm.class)
                || AnnotatedElementUtils.hasAnnotation(method, Cancel.class);
    }

    private static Stream<Library> othersOn(Class<?> type, Method method) {
        return OTHERS.stream().filter(library -> has(type, method, library.annotation()));
    }

    private static boolean has(Class<?> type, Method method, String annotation) {
        return Stream.<AnnotatedElement>of(method, type)
                .anyMatch(element -> MergedAnnotations.from(element, SearchStrategy.TYPE_HIERARCHY)
                        .isPresent(annotation));
    }
}
