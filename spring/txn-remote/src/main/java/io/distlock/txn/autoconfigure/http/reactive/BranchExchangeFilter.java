package io.distlock.txn.autoconfigure.http.reactive;

import io.distlock.txn.Transaction;
import io.distlock.txn.autoconfigure.http.BranchCall;
import io.distlock.txn.autoconfigure.http.BranchCaller;
import io.distlock.txn.autoconfigure.http.CallOrigin;
import io.distlock.txn.autoconfigure.http.Headers;
import io.distlock.txn.autoconfigure.http.OutgoingRequest;
import io.distlock.txn.remote.RemoteHeaders;
import java.util.Optional;
import java.util.function.Supplier;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

/**
 * Makes requests to configured services branches of a transaction: that of the thread which built the request, else that of the Reactor
 * context, which includes a thread that blocks on the chain, else that of the thread which subscribes. Each subscription is a branch.
 * Thread-safe.
 */
public final class BranchExchangeFilter implements ExchangeFilterFunction {

    /** Attribute of a request: the origin on the thread that built it. */
    private static final String ORIGIN = CallOrigin.class.getName();

    private final Supplier<BranchCaller> caller;

    public BranchExchangeFilter(Supplier<BranchCaller> caller) {
        this.caller = caller;
    }

    /** Becomes the first filter, which sees the service name before a load balancer replaces it, unless the builder has one like it. */
    public WebClient.Builder addTo(WebClient.Builder builder) {
        return builder.filters(filters -> {
            if (filters.stream().noneMatch(BranchExchangeFilter.class::isInstance)) {
                filters.add(0, this);
                builder.defaultRequest(request ->
                        caller.get().originOfRequest().ifPresent(origin -> request.attribute(ORIGIN, origin)));
            }
        });
    }

    @Override
    public Mono<ClientResponse> filter(ClientRequest request, ExchangeFunction next) {
        return Mono.deferContextual(context -> {
            ClientRequest clean = Headers.contains(request.headers(), RemoteHeaders.CONTEXT)
                    ? ClientRequest.from(request)
                            .headers(headers -> Headers.remove(headers, RemoteHeaders.CONTEXT))
                            .build()
                    : request;
            return caller.get()
                    .open(new OutgoingRequest(request.method().name(), request.url()), origin(request, context))
                    .map(call -> send(call, clean, next))
                    // A request that a filter makes during another call, such as for a token, inherits that call's
                    // context.
                    .orElseGet(() -> next.exchange(clean).contextWrite(outer -> outer.delete(BranchCall.class)));
        });
    }

    private Optional<CallOrigin> origin(ClientRequest request, ContextView context) {
        return request.attribute(ORIGIN)
                .map(CallOrigin.class::cast)
                .or(() -> context.<Transaction>getOrEmpty(Transaction.class).map(CallOrigin::of))
                .or(() -> context.getOrEmpty(BlockingOrigin.keyOf(caller.get())))
                .or(caller.get()::originOfRequest);
    }

    private static Mono<ClientResponse> send(BranchCall call, ClientRequest request, ExchangeFunction next) {
        ClientRequest withContext = ClientRequest.from(request)
                .headers(headers -> {
                    headers.set(RemoteHeaders.CONTEXT, call.context());
                    call.writes().ifPresent(writes -> headers.set(RemoteHeaders.WRITES, writes));
                })
                .build();
        Mono<ClientResponse> exchange = next.exchange(withContext);
        return ResponseTimer.start(call.timeout())
                .limitHeaders(exchange)
                .flatMap(response -> CompleteResponses.read(request, response, call))
                .doOnNext(response -> call.responded(
                        response.statusCode().value(),
                        response.headers().header(RemoteHeaders.ANSWER),
                        response.headers().header(RemoteHeaders.WRITES)))
                .map(CompleteResponses::withoutInternalHeaders)
                .doOnError(call::failed)
                .doFinally(signal -> call.failed(new IllegalStateException("No response, but " + signal)))
                .contextWrite(context -> context.put(BranchCall.class, call));
    }
}
