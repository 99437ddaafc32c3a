package io.distlock.txn.autoconfigure.http.reactive;

import io.distlock.txn.autoconfigure.manager.IncomingCall;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.KotlinDetector;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.reactive.config.BlockingExecutionConfigurer;
import org.springframework.web.reactive.config.WebFluxConfigurer;

/**
 * Keeps a blocking handler on its {@link BranchThread} in applications that have an executor for such handlers, as Spring Boot configures
 * for virtual threads. Other requests get Spring's default rule. A predicate of the application replaces this one, because Spring offers
 * no way to read it. Thread-safe.
 */
final class BranchBlockingExecution implements WebFluxConfigurer, PriorityOrdered {

    private final BeanFactory beans;

    BranchBlockingExecution(BeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void configureBlockingExecution(BlockingExecutionConfigurer configurer) {
        configurer.setControllerMethodPredicate(handler -> !isOnBranchThread() && hasPlainResult(handler));
    }

    private static boolean isOnBranchThread() {
        return ThreadTransaction.current()
                .filter(thread -> thread.transaction() instanceof IncomingCall)
                .isPresent();
    }

    private boolean hasPlainResult(HandlerMethod handler) {
        ReactiveAdapterRegistry adapters = beans.getBean("webFluxAdapterRegistry", ReactiveAdapterRegistry.class);
        return adapters.getAdapter(handler.getReturnType().getParameterType()) == null
                && !KotlinDetector.isSuspendingFunction(handler.getMethod());
    }
}
