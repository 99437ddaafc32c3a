package io.distlock.txn.autoconfigure.http.reactive;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.Ordered;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.reactive.HandlerResult;
import org.springframework.web.reactive.HandlerResultHandler;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Mono;

/**
 * Observes the results of incoming calls, and then lets the application's own handler write the response. It marks the result's publisher, and
 * records a response that an {@link ExceptionHandler} has made, because its status need not show that the work has failed. Thread-safe.
 */
record BranchResultHandler(ObjectProvider<HandlerResultHandler> handlers) implements HandlerResultHandler, Ordered {

    private static final String ATTRIBUTE = BranchResultHandler.class.getName();

    static boolean hasHandledException(ServerWebExchange exchange) {
        return exchange.getAttributes().containsKey(ATTRIBUTE);
    }

    /** Before all others, which would write the response without telling. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public boolean supports(HandlerResult result) {
        return BranchThread.isAnyCurrent() || isOfExceptionHandler(result);
    }

    @Override
    public Mono<Void> handleResult(ServerWebExchange exchange, HandlerResult result) {
        if (isOfExceptionHandler(result)) {
            exchange.getAttributes().put(ATTRIBUTE, true);
        }
        return handlers.orderedStream()
                .filter(handler -> handler != this && handler.supports(result))
                .findFirst()
                .map(handler -> HandlerPublishers.mark(handler.handleResult(exchange, result)))
                .orElseGet(() -> Mono.error(
                        new IllegalStateException("No HandlerResultHandler for " + result.getReturnTypeSource())));
    }

    private static boolean isOfExceptionHandler(HandlerResult result) {
        return result.getReturnTypeSource().hasMethodAnnotation(ExceptionHandler.class);
    }
}
