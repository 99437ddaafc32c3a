package io.distlock.txn.autoconfigure.http.reactive;

import io.distlock.txn.autoconfigure.http.Headers;
import java.security.Principal;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.http.HttpHeaders;
import org.springframework.http.codec.ServerCodecConfigurer;
import org.springframework.http.codec.multipart.Part;
import org.springframework.http.server.reactive.ServerHttpRequest;
import org.springframework.http.server.reactive.ServerHttpRequestDecorator;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MultiValueMap;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.ServerWebExchangeDecorator;
import org.springframework.web.server.WebSession;
import org.springframework.web.server.adapter.DefaultServerWebExchange;
import org.springframework.web.server.i18n.AcceptHeaderLocaleContextResolver;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * An exchange whose data does not move a handler off its {@link BranchThread}. The request body is in memory, and the parts, the principal and
 * the session return to that thread. The request lacks our headers. For one request.
 */
final class BufferedExchange extends ServerWebExchangeDecorator {

    private final ServerHttpRequest request;
    private final BufferedServerResponse response;

    /** Parses the buffered body, which the server's exchange can no longer read. */
    private final ServerWebExchange parser;

    private final Mono<MultiValueMap<String, Part>> parts;

    BufferedExchange(
            ServerWebExchange exchange, byte[] body, BufferedServerResponse response, ServerCodecConfigurer codecs) {
        super(exchange);
        HttpHeaders headers = Headers.without(exchange.getRequest().getHeaders(), Headers::isOfCall);
        this.request = new ServerHttpRequestDecorator(exchange.getRequest()) {

            @Override
            public HttpHeaders getHeaders() {
                return headers;
            }

            @Override
            public Flux<DataBuffer> getBody() {
                return body.length == 0
                        ? Flux.empty()
                        : Flux.defer(() ->
                                Flux.just(exchange.getResponse().bufferFactory().wrap(body)));
            }
        };
        this.response = response;
        this.parser = new DefaultServerWebExchange(
                request, response, unused -> Mono.empty(), codecs, new AcceptHeaderLocaleContextResolver());
        this.parts = Mono.usingWhen(
                        parser.getMultipartData(), BufferedExchange::inMemory, read -> parser.cleanupMultipart())
                .cache();
    }

    @Override
    public ServerHttpRequest getRequest() {
        return request;
    }

    @Override
    public BufferedServerResponse getResponse() {
        return response;
    }

    @Override
    public <T extends Principal> Mono<T> getPrincipal() {
        return BranchThread.returning(super.getPrincipal());
    }

    @Override
    public Mono<WebSession> getSession() {
        return BranchThread.returning(super.getSession());
    }

    @Override
    public Mono<MultiValueMap<String, String>> getFormData() {
        return parser.getFormData();
    }

    @Override
    public Mono<MultiValueMap<String, Part>> getMultipartData() {
        return BranchThread.returning(parts);
    }

    private static Mono<MultiValueMap<String, Part>> inMemory(MultiValueMap<String, Part> parts) {
        return Flux.fromIterable(parts.values())
                .flatMapIterable(named -> named)
                .concatMap(BufferedPart::of)
                .collect(LinkedMultiValueMap::new, (copies, part) -> copies.add(part.name(), part));
    }
}
