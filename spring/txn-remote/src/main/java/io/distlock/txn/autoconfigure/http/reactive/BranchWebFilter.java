package io.distlock.txn.autoconfigure.http.reactive;

import io.distlock.concurrent.Waits;
import io.distlock.spring.CallerContext;
import io.distlock.txn.Transaction;
import io.distlock.txn.autoconfigure.http.Headers;
import io.distlock.txn.autoconfigure.incoming.IncomingBranches;
import io.distlock.txn.autoconfigure.incoming.IncomingBranches.Done;
import io.distlock.txn.autoconfigure.incoming.IncomingRequest;
import io.distlock.txn.remote.Refusal;
import io.distlock.txn.remote.RemoteBranch;
import io.distlock.txn.remote.RemoteBranches.JoinResult;
import io.distlock.txn.remote.RemoteBranches.ServeResult;
import io.distlock.txn.remote.RemoteCallException;
import io.distlock.txn.remote.RemoteHeaders;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.springframework.core.Ordered;
import org.springframework.core.io.buffer.DataBufferLimitException;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.MediaType;
import org.springframework.http.codec.ServerCodecConfigurer;
import org.springframework.http.server.reactive.ServerHttpRequest;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.http.server.reactive.observation.ServerRequestObservationContext;
import org.springframework.web.reactive.HandlerMapping;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.util.context.ContextView;

/**
 * Joins incoming calls to their transaction, prepares them before the response is sent, and serves phase-two commands. Requests without a
 * transaction pass unchanged.
 *
 * <p>A call runs on a {@link BranchThread} from a bounded scheduler, where it may block. Only the work on that thread joins. The Reactor
 * context holds the transaction under {@link Transaction}. Thread-safe.
 */
record BranchWebFilter(
        IncomingBranches branches, HttpBranchThreads threads, Supplier<ServerCodecConfigurer> codecs, Limits limits)
        implements WebFilter, Ordered {

    private static final int TOO_LARGE = 413;
    private static final int UNAVAILABLE = 503;

    /** Of requests and responses, in bytes, and where the filter stands. */
    record Limits(int requestBytesMax, int responseBytesMax, int order) {}

    @Override
    public int getOrder() {
        return limits.order();
    }

    /** Spring calls this for each request, to name a checkpoint. A record's own text would describe all thread pools. */
    @Override
    public String toString() {
        return BranchWebFilter.class.getName();
    }

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
        String path = exchange.getRequest().getPath().pathWithinApplication().value();
        if (path.startsWith(IncomingBranches.PATH)) {
            ServerRequestObservationContext.findCurrent(exchange.getAttributes())
                    .ifPresent(observed -> observed.setPathPattern(IncomingBranches.PATH_PATTERN));
            return serve(exchange, path);
        }
        List<String> contexts = Headers.values(exchange.getRequest().getHeaders(), RemoteHeaders.CONTEXT);
        return contexts.isEmpty() ? chain.filter(exchange) : join(exchange, chain, contexts);
    }

    private Mono<Void> serve(ServerWebExchange exchange, String path) {
        ServerHttpRequest request = exchange.getRequest();
        return Mono.deferContextual(context -> await(() -> {
                    try (CallerContext.Scope scope = CallerContext.open(context)) {
                        return branches.serve(
                                request.getMethod().name(),
                                path,
                                Headers.values(request.getHeaders(), RemoteHeaders.COMMAND));
                    }
                }))
                .flatMap(result -> {
                    ServerHttpResponse response = exchange.getResponse();
                    if (result instanceof ServeResult.Refused refused) {
                        return refuse(response, refused.refusal());
                    }
                    ServeResult.Answered answered = (ServeResult.Answered) result;
                    response.setStatusCode(HttpStatusCode.valueOf(answered.status()));
                    response.getHeaders().set(RemoteHeaders.OUTCOME, answered.outcome());
                    response.getHeaders().setCacheControl("no-store");
                    response.getHeaders().setContentLength(0);
                    return response.setComplete();
                })
                .onErrorResume(
                        IllegalStateException.class,
                        stopped -> refuse(exchange.getResponse(), UNAVAILABLE, "This service is stopping"));
    }

    private Mono<Void> join(ServerWebExchange exchange, WebFilterChain chain, List<String> contexts) {
        return await(() -> branches.join(contexts))
                .onErrorComplete(IllegalStateException.class)
                .map(result -> result instanceof JoinResult.Joined joined
                        ? work(
                                joined.branch(),
                                exchange,
                                chain,
                                branches.isLaterCall(contexts) ? threads.laterCalls() : threads.firstCalls())
                        : refuse(exchange.getResponse(), ((JoinResult.Refused) result).refusal()))
                .switchIfEmpty(Mono.fromSupplier(
                        () -> refuse(exchange.getResponse(), UNAVAILABLE, "This service is stopping")))
                .flatMap(handling -> handling);
    }

    /** A caller that disconnects cancels the subscription, but these stages cannot be cancelled. */
    private static <T> Mono<T> await(Supplier<CompletionStage<T>> stage) {
        return Mono.fromFuture(() -> stage.get().toCompletableFuture(), true);
    }

    // -- the work

    private Mono<Void> work(
            RemoteBranch branch, ServerWebExchange exchange, WebFilterChain chain, Scheduler scheduler) {
        AtomicBoolean begun = new AtomicBoolean();
        BufferedServerResponse response = new BufferedServerResponse(exchange.getResponse(), limits.responseBytesMax());
        return BufferedServerResponse.bytesOf(exchange.getRequest().getBody(), limits.requestBytesMax())
                .defaultIfEmpty(new byte[0])
                .map(body -> new BufferedExchange(exchange, body, response, codecs.get()))
                .flatMap(buffered -> Mono.deferContextual(context -> Mono.fromCallable(() -> {
                            begun.set(true);
                            try (CallerContext.Scope scope = CallerContext.open(context)) {
                                return perform(branch, buffered, chain, context);
                            }
                        })
                        .subscribeOn(scheduler)))
                .doOnError(failure -> abandonUnless(begun, branch, failure))
                .doOnCancel(
                        () -> abandonUnless(begun, branch, new CancellationException("The caller has disconnected")))
                .flatMap(done -> respond(done, response))
                .onErrorResume(
                        DataBufferLimitException.class,
                        tooLong -> begun.get()
                                ? Mono.error(tooLong)
                                : refuse(exchange.getResponse(), TOO_LARGE, "The request is too long"))
                .onErrorResume(
                        RejectedExecutionException.class,
                        full -> begun.get()
                                ? Mono.error(full)
                                : refuse(exchange.getResponse(), UNAVAILABLE, "Too many calls are in progress"));
    }

    private Done perform(RemoteBranch branch, BufferedExchange exchange, WebFilterChain chain, ContextView context) {
        ServerHttpRequest request = exchange.getDelegate().getRequest();
        IncomingRequest incoming = IncomingRequest.http(
                request.getMethod().name(),
                request.getPath().value(),
                () -> exchange.getAttribute(HandlerMapping.BEST_MATCHING_PATTERN_ATTRIBUTE),
                Headers.values(request.getHeaders(), RemoteHeaders.WRITES));
        return branches.perform(branch, incoming, () -> {
            BranchThread thread = BranchThread.of(exchange);
            CompletableFuture<?> handled = chain.filter(exchange)
                    .contextWrite(own -> own.putAll(context)
                            .put(Transaction.class, branch.transaction())
                            .put(BranchThread.class, thread))
                    .toFuture();
            try {
                thread.workUntil(handled, branch.transaction()::remaining);
                if (thread.hasCompletedElsewhere()) {
                    HandlerThreadCheck.completedElsewhere(
                            branch, request.getMethod(), incoming.handler().get());
                }
                Waits.get(handled);
                if (BranchResultHandler.hasHandledException(exchange)) {
                    IncomingBranches.exceptionHandled(
                            branch,
                            exchange.getResponse().status(),
                            new RemoteCallException("An exception handler has made the response"));
                }
            } catch (ExecutionException e) {
                throw e.getCause() instanceof Exception cause ? cause : e;
            } finally {
                handled.cancel(true);
                thread.close();
            }
            return exchange.getResponse().status();
        });
    }

    private static Mono<Void> respond(Done done, BufferedServerResponse response) {
        if (!response.getDelegate().isCommitted()) {
            response.getHeaders().set(RemoteHeaders.ANSWER, done.answer());
            done.writes().ifPresent(writes -> response.getHeaders().set(RemoteHeaders.WRITES, writes));
        }
        if (done.failure().isPresent()) {
            return Mono.error(done.failure().get());
        }
        return response.release();
    }

    private void abandonUnless(AtomicBoolean begun, RemoteBranch branch, Throwable cause) {
        if (begun.compareAndSet(false, true)) {
            branches.abandon(branch, cause);
            begun.set(false);
        }
    }

    // -- refusals

    private static Mono<Void> refuse(ServerHttpResponse response, Refusal refusal) {
        return refuse(response, refusal.status(), refusal.message());
    }

    private static Mono<Void> refuse(ServerHttpResponse response, int status, String message) {
        byte[] text = message.getBytes(StandardCharsets.UTF_8);
        response.setStatusCode(HttpStatusCode.valueOf(status));
        response.getHeaders().setCacheControl("no-store");
        response.getHeaders().setContentType(new MediaType(MediaType.TEXT_PLAIN, StandardCharsets.UTF_8));
        response.getHeaders().setContentLength(text.length);
        return response.writeWith(
                Mono.fromSupplier(() -> response.bufferFactory().wrap(text)));
    }
}
