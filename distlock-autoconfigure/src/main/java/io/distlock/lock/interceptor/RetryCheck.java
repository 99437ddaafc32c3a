package io.distlock.lock.interceptor;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.LockProblem;
import io.distlock.lock.interceptor.operation.DistributedLockConfigurationException;
import io.distlock.lock.interceptor.operation.LockOperation;
import java.lang.reflect.AnnotatedElement;
import java.time.Duration;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;

/** Reports a retry that meets the minimum hold time of its own failed attempt. Stateless. */
final class RetryCheck {

    /** Its advice precedes the lock's. By default, that of Spring Retry and Resilience4j runs under the lock. */
    private static final String RETRYABLE = "org.springframework.resilience.annotation.Retryable";

    private RetryCheck() {}

    static void check(LockOperation operation, Class<?> type, Problems problems) {
        boolean holdsAfterFailure = operation.holdOnFailure()
                && operation.optimistic().isEmpty()
                && !operation.template().minHoldTime().orElse(Duration.ZERO).isZero();
        if (holdsAfterFailure && (isRetryable(operation.method()) || isRetryable(type))) {
            problems.reportAtStartup(
                    LockProblem.RETRY_MEETS_HOLD_TIME,
                    DistributedLockConfigurationException.describe(operation.method()),
                    operation.name());
        }
    }

    private static boolean isRetryable(AnnotatedElement element) {
        return MergedAnnotations.from(element, SearchStrategy.TYPE_HIERARCHY).isPresent(RETRYABLE);
    }
}
