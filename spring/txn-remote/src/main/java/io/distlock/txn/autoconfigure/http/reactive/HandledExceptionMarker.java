package io.distlock.txn.autoconfigure.http.reactive;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.Ordered;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.reactive.HandlerResult;
import org.springframework.web.reactive.HandlerResultHandler;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Mono;

/**
 * Marks exchanges whose response was made by an {@link ExceptionHandler}, because its status need not tell that the work has failed. The
 * application's own handler then writes the response as usual. Thread-safe.
 */
final class HandledExceptionMarker implements HandlerResultHandler, Ordered {

    private static final String ATTRIBUTE = HandledExceptionMarker.class.getName();

    private final ObjectProvider<HandlerResultHandler> handlers;

    HandledExceptionMarker(ObjectProvider<HandlerResultHandler> handlers) {
        this.handlers = handlers;
    }

    static boolean isOn(ServerWebExchange exchange) {
        return exchange.getAttributes().containsKey(ATTRIBUTE);
    }

    /** Before all others, which would write the response without telling. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public boolean supports(HandlerResult result) {
        return result.getReturnTypeSource().hasMethodAnnotation(ExceptionHandler.class);
    }

    @Override
    public Mono<Void> handleResult(ServerWebExchange exchange, HandlerResult result) {
        exchange.getAttributes().put(ATTRIBUTE, true);
        return handlers.orderedStream()
                .filter(handler -> handler != this && handler.supports(result))
                .findFirst()
                .map(handler -> handler.handleResult(exchange, result))
                .orElseGet(() -> Mono.error(
                        new IllegalStateException("No HandlerResultHandler for " + result.getReturnTypeSource())));
    }
}
