package io.distlock.txn.autoconfigure.http.reactive;

import io.distlock.txn.autoconfigure.manager.IncomingCall;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodParameter;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.reactive.BindingContext;
import org.springframework.web.reactive.config.BlockingExecutionConfigurer;
import org.springframework.web.reactive.config.WebFluxConfigurer;
import org.springframework.web.reactive.result.method.HandlerMethodArgumentResolver;
import org.springframework.web.reactive.result.method.SyncHandlerMethodArgumentResolver;
import org.springframework.web.reactive.result.method.annotation.ArgumentResolverConfigurer;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Mono;

/** Keeps annotated handlers on their {@link BranchThread}. It is the first configurer. Thread-safe. */
final class BranchThreadConfigurer implements WebFluxConfigurer, PriorityOrdered {

    private final BeanFactory beans;

    BranchThreadConfigurer(BeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    /**
     * Spring offers no way to read the resolvers of other configurers, so this asks them once more. The decorated resolvers precede the
     * ones that Spring then collects.
     */
    @Override
    public void configureArgumentResolvers(ArgumentResolverConfigurer configurer) {
        ArgumentResolverConfigurer decorating = new ArgumentResolverConfigurer() {

            @Override
            public void addCustomResolver(HandlerMethodArgumentResolver... resolvers) {
                for (HandlerMethodArgumentResolver resolver : resolvers) {
                    configurer.addCustomResolver(
                            resolver instanceof SyncHandlerMethodArgumentResolver
                                    ? resolver
                                    : new ReturningResolver(resolver));
                }
            }
        };
        beans.getBeanProvider(WebFluxConfigurer.class)
                .orderedStream()
                .filter(other -> !(other instanceof BranchThreadConfigurer))
                .forEach(other -> other.configureArgumentResolvers(decorating));
    }

    /**
     * Exempts incoming calls from the executor for blocking handlers, which Spring Boot configures for virtual threads. Other requests get
     * Spring's default rule. A predicate of a later configurer replaces this one.
     */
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

    private record ReturningResolver(HandlerMethodArgumentResolver delegate) implements HandlerMethodArgumentResolver {

        @Override
        public boolean supportsParameter(MethodParameter parameter) {
            return delegate.supportsParameter(parameter);
        }

        @Override
        public Mono<Object> resolveArgument(
                MethodParameter parameter, BindingContext context, ServerWebExchange exchange) {
            return BranchThread.returning(delegate.resolveArgument(parameter, context, exchange));
        }
    }
}
