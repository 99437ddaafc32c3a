package io.distlock.txn.autoconfigure.http.reactive;

import io.distlock.txn.autoconfigure.http.BranchCall;
import io.distlock.txn.autoconfigure.http.CallTransports;
import java.net.URI;
import java.time.Duration;
import java.util.function.Function;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.reactive.ClientHttpConnector;
import org.springframework.http.client.reactive.ClientHttpRequest;
import org.springframework.http.client.reactive.ClientHttpResponse;
import org.springframework.http.client.reactive.ClientHttpResponseDecorator;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Sends calls within transactions through {@link CallTransports}, and all other requests through the client's connector. Thread-safe. */
public record BranchConnector(ClientHttpConnector delegate, CallTransports<ClientHttpConnector> connectors)
        implements ClientHttpConnector {

    @Override
    public Mono<ClientHttpResponse> connect(
            HttpMethod method, URI uri, Function<? super ClientHttpRequest, Mono<Void>> callback) {
        return Mono.deferContextual(context -> {
            if (!context.hasKey(BranchCall.class)) {
                return delegate.connect(method, uri, callback);
            }
            BranchCall call = context.get(BranchCall.class);
            Duration timeout = call.timeout();
            ClientHttpConnector connector = connectors.of(call.target());
            ResponseTimer timer = ResponseTimer.start(timeout);
            return connector
                    .connect(method, uri, callback)
                    .elapsed()
                    .map(response ->
                            new BoundedResponse(response.getT2(), timer, timeout.minusMillis(response.getT1())));
        });
    }

    /** The timeout of the {@link BranchExchangeFilter} ends with the headers. */
    static final class BoundedResponse extends ClientHttpResponseDecorator {

        private final ResponseTimer timer;
        private final Duration left;

        BoundedResponse(ClientHttpResponse response, ResponseTimer timer, Duration left) {
            super(response);
            this.timer = timer;
            this.left = left.isNegative() ? Duration.ZERO : left;
        }

        @Override
        public Flux<DataBuffer> getBody() {
            return timer.limitBody(super.getBody(), left);
        }
    }
}
