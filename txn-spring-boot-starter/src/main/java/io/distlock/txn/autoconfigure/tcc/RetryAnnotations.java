package io.distlock.txn.autoconfigure.tcc;

import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.Confirm;
import io.distlock.txn.tcc.Fence;
import io.distlock.txn.tcc.TccAnnotations;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ReflectionUtils;

/** Finds the annotations of retry libraries on participants, and reports those that are unsafe. Stateless. */
final class RetryAnnotations {

    private static final Logger log = LoggerFactory.getLogger(RetryAnnotations.class);

    /** Its advice runs before all others. */
    private static final String SPRING = "org.springframework.resilience.annotation.Retryable";

    /** By default, their advice runs after {@link TccAdvisor}, inside the local transaction. */
    private static final List<String> OTHERS =
            List.of("org.springframework.retry.annotation.Retryable", "io.github.resilience4j.retry.annotation.Retry");

    private RetryAnnotations() {}

    static boolean isRetried(Class<?> type, Method method) {
        return has(type, method, SPRING) || hasOther(type, method);
    }

    /** Only warns, also in strict mode: a method that fails before its first write is correct. */
    static void check(Class<?> type, Fence fence) {
        if (fence != Fence.LOCAL_TX) {
            return;
        }
        for (Method method : ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS)) {
            if (TccAnnotations.isTry(type, method) && hasOther(type, method)) {
                warn(
                        type,
                        method,
                        "Use @" + SPRING
                                + " (Spring Boot 4), which gives each attempt a local transaction of its own, or retry in the caller");
            } else if (isPhaseTwo(method) && isRetried(type, method)) {
                warn(type, method, "Annotate only the @Try method; a failed confirm or cancel is retried anyway");
            }
        }
    }

    private static void warn(Class<?> type, Method method, String remedy) {
        log.warn(
                "The retries of {}.{} run in one local transaction, so the writes of a failed attempt are not rolled back before"
                        + " the next. {}",
                type.getName(),
                method.getName(),
                remedy);
    }

    private static boolean isPhaseTwo(Method method) {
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
