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
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ReflectionUtils;

/** Finds the annotations of retry libraries on participants, and reports those that are unsafe. Stateless. */
final class RetryAnnotations {

    /** Its advice runs before all others. */
    private static final String SPRING = "org.springframework.resilience.annotation.Retryable";

    /** By default, their advice runs after {@link TccAdvisor}, inside the local transaction. */
    private static final List<String> OTHERS =
            List.of("org.springframework.retry.annotation.Retryable", "io.github.resilience4j.retry.annotation.Retry");

    private RetryAnnotations() {}

    static boolean isRetried(Class<?> type, Method method) {
        return has(type, method, SPRING) || hasOther(type, method);
    }

    /** Only warns: a method that fails before its first write is correct. */
    static void check(Class<?> type, Fence fence, Problems problems) {
        if (fence != Fence.LOCAL_TX) {
            return;
        }
        for (Method method : ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS)) {
            if (TccAnnotations.isTry(type, method) && hasOther(type, method)) {
                warn(
                        problems,
                        type,
                        method,
                        "Use @" + SPRING
                                + " (Spring Boot 4), which gives each attempt a local transaction of its own, or retry in the caller."
                                + " A retry around the transaction must exclude TransactionInDoubtException, unless its method is @Idempotent");
            } else if (isPhaseTwo(method) && isRetried(type, method)) {
                warn(
                        problems,
                        type,
                        method,
                        "Annotate only the @Try method; a failed confirm or cancel is retried anyway");
            }
        }
    }

    private static void warn(Problems problems, Class<?> type, Method method, String remedy) {
        problems.reportAtStartup(TccProblem.RETRY_IN_ONE_TRANSACTION, type.getName(), method.getName(), remedy);
    }

    static boolean isPhaseTwo(Method method) {
        return AnnotatedElementUtils.hasAnnotation(method, Confirm.class)
                || AnnotatedElementUtils.hasAnnotation(method, Cancel.class);
    }

    private static boolean hasOther(Class<?> type, Method method) {
        return OTHERS.stream().anyMatch(annotation -> has(type, method, annotation));
    }

    private static boolean has(Class<?> type, Method method, String annotation) {
        return Stream.<AnnotatedElement>of(method, type)
                .anyMatch(element -> MergedAnnotations.from(element, SearchStrategy.TYPE_HIERARCHY)
                        .isPresent(annotation));
    }
}
