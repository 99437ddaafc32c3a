package io.distlock.boot3;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** Explains why there is no {@code LockRegistry} bean to inject. */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class LockRegistryFailureAnalyzer extends AbstractFailureAnalyzer<NoSuchBeanDefinitionException> {

    static final String REGISTRY = "org.springframework.integration.support.locks.LockRegistry";
    static final String PROBLEM = "distlock provides no LockRegistry bean for Spring Integration 6.";
    static final String ACTION =
            "If the application needs one, define its own, use LockManager instead, or upgrade to Spring Boot 4.";

    @Override
    protected @Nullable FailureAnalysis analyze(Throwable rootFailure, NoSuchBeanDefinitionException cause) {
        Class<?> type = cause.getBeanType();
        return type != null && type.getName().equals(REGISTRY) && cause.getNumberOfBeansFound() == 0
                ? new FailureAnalysis(PROBLEM, ACTION, cause)
                : null;
    }
}
