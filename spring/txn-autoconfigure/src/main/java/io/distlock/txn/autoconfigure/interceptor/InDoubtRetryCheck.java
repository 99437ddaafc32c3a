package io.distlock.txn.autoconfigure.interceptor;

import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.txn.Idempotent;
import io.distlock.txn.autoconfigure.manager.TransactionInDoubtException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.util.ClassUtils;

/** Reports Spring Framework's {@code @Retryable} if it repeats an unknown outcome. Unlike other retry advice, it encloses the commit. */
final class InDoubtRetryCheck {

    private static final String RETRYABLE = "org.springframework.resilience.annotation.Retryable";
    private static final String PROCESSOR =
            "org.springframework.resilience.annotation.RetryAnnotationBeanPostProcessor";

    private InDoubtRetryCheck() {}

    static void check(Method method, Class<?> type, TransactionDefinition transaction, ListableBeanFactory beans) {
        boolean canBegin = transaction.getPropagationBehavior() == TransactionDefinition.PROPAGATION_REQUIRED
                || transaction.getPropagationBehavior() == TransactionDefinition.PROPAGATION_REQUIRES_NEW;
        Stream.<AnnotatedElement>of(method, type)
                .map(element -> MergedAnnotations.from(element, SearchStrategy.TYPE_HIERARCHY)
                        .get(RETRYABLE))
                .filter(MergedAnnotation::isPresent)
                .findFirst()
                .filter(retryable -> canBegin
                        && retriesInDoubt(retryable)
                        && !AnnotatedElementUtils.hasAnnotation(method, Idempotent.class)
                        && isEnabled(retryable, beans))
                .ifPresent(any -> ApplicationProblems.of(beans)
                        .reportAtStartup(
                                TransactionProblem.RETRY_IN_DOUBT,
                                ClassUtils.getQualifiedMethodName(method, type),
                                TransactionInDoubtException.class.getName()));
    }

    private static boolean retriesInDoubt(MergedAnnotation<?> retryable) {
        return retryable.hasDefaultValue("predicate")
                && retryable.getLong("maxRetries") > 0
                && (retryable.hasDefaultValue("includes") || matches(retryable.getClassArray("includes")))
                && !matches(retryable.getClassArray("excludes"));
    }

    private static boolean matches(Class<?>[] types) {
        return Stream.of(types).anyMatch(type -> type.isAssignableFrom(TransactionInDoubtException.class));
    }

    private static boolean isEnabled(MergedAnnotation<?> retryable, ListableBeanFactory beans) {
        ClassLoader loader = retryable.getType().getClassLoader();
        return ClassUtils.isPresent(PROCESSOR, loader)
                && beans.getBeanNamesForType(ClassUtils.resolveClassName(PROCESSOR, loader), false, false).length > 0;
    }
}
