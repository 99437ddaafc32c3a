package io.distlock.txn.autoconfigure.http.reactive;

import io.distlock.txn.Transaction;
import io.distlock.txn.autoconfigure.manager.ManualBindingCheck;
import io.micrometer.context.ContextRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.Ordered;
import org.springframework.web.reactive.HandlerAdapter;
import org.springframework.web.reactive.HandlerResult;
import org.springframework.web.reactive.function.server.HandlerFunction;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Mono;

/**
 * Marks the publishers that handlers return for incoming calls, so that their writes on other threads are rejected. The body of a handler is
 * not marked, because the work that it starts in the background is not the call's.
 *
 * <p>As an adapter, it covers handler functions, whose publisher yields the result. The {@link BranchResultHandler} covers the results.
 * Thread-safe.
 */
final class HandlerPublishers implements HandlerAdapter, Ordered {

    private static final String KEY = "distlock.publisher";

    private final ObjectProvider<HandlerAdapter> adapters;

    @SuppressWarnings("NullAway") // the registry treats null as an absent value
    HandlerPublishers(ObjectProvider<HandlerAdapter> adapters) {
        this.adapters = adapters;
        ContextRegistry.getInstance().registerThreadLocalAccessor(KEY, ManualBindingCheck.PUBLISHER);
    }

    static <T> Mono<T> mark(Mono<T> publisher) {
        return publisher.contextWrite(context -> context.getOrEmpty(Transaction.class)
                .map(transaction -> context.put(KEY, transaction))
                .orElse(context));
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public boolean supports(Object handler) {
        return handler instanceof HandlerFunction && BranchThread.isAnyCurrent();
    }

    @Override
    public Mono<HandlerResult> handle(ServerWebExchange exchange, Object handler) {
        return mark(adapters.orderedStream()
                .filter(adapter -> !(adapter instanceof HandlerPublishers) && adapter.supports(handler))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("No HandlerAdapter for " + handler))
                .handle(exchange, handler));
    }
}
