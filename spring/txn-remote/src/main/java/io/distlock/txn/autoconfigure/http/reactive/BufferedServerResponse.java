package io.distlock.txn.autoconfigure.http.reactive;

import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.core.io.buffer.DataBufferUtils;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.http.server.reactive.ServerHttpResponseDecorator;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Keeps the response in bounded memory until the branch has voted. For one request; thread-safe. */
final class BufferedServerResponse extends ServerHttpResponseDecorator {

    private final int bytesMax;
    private byte @Nullable [] body; // guarded by this
    private boolean ended; // guarded by this

    BufferedServerResponse(ServerHttpResponse response, int bytesMax) {
        super(response);
        this.bytesMax = bytesMax;
    }

    int status() {
        return getStatusCode() == null ? 200 : getStatusCode().value();
    }

    /** Sends the response. */
    Mono<Void> release() {
        byte[] held = body();
        return held == null
                ? getDelegate().setComplete()
                : getDelegate()
                        .writeWith(Mono.fromSupplier(() -> bufferFactory().wrap(held)));
    }

    /** Copies the content, because a pooled buffer would have to be released on every path on which the response is not sent. */
    @Override
    public Mono<Void> writeWith(Publisher<? extends DataBuffer> content) {
        return bytesOf(content, bytesMax).doOnNext(this::hold).then(Mono.fromRunnable(this::end));
    }

    /** Joins and releases the buffers. The result is empty if there are none. */
    static Mono<byte[]> bytesOf(Publisher<? extends DataBuffer> content, int bytesMax) {
        return DataBufferUtils.join(Flux.from(content), bytesMax).map(CompleteResponses::takeBytes);
    }

    @Override
    public Mono<Void> writeAndFlushWith(Publisher<? extends Publisher<? extends DataBuffer>> content) {
        return writeWith(Flux.from(content).concatMap(part -> part));
    }

    @Override
    public Mono<Void> setComplete() {
        return Mono.fromRunnable(this::end);
    }

    @Override
    public synchronized boolean isCommitted() {
        return ended || getDelegate().isCommitted();
    }

    private synchronized byte @Nullable [] body() {
        return body;
    }

    private synchronized void hold(byte[] whole) {
        body = whole;
    }

    private synchronized void end() {
        ended = true;
    }
}
