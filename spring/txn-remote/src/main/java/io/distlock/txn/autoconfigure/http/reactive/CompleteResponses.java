package io.distlock.txn.autoconfigure.http.reactive;

import io.distlock.txn.autoconfigure.http.BranchCall;
import io.distlock.txn.autoconfigure.http.CallBodies;
import io.distlock.txn.autoconfigure.http.Headers;
import java.time.Duration;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.core.io.buffer.DataBufferUtils;
import org.springframework.core.io.buffer.DefaultDataBufferFactory;
import org.springframework.http.HttpHeaders;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.WebClientResponseException;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Buffers the response of a {@code WebClient} call; {@link CallBodies} has the reason. It needs neither codecs nor a valid content type. */
final class CompleteResponses {

    private CompleteResponses() {}

    /** Returns the response with its body in memory, or signals what {@code retrieve()} does for a failed body. */
    static Mono<ClientResponse> read(ClientRequest request, ClientResponse response, BranchCall call) {
        if (!CallBodies.matters(request.method().name(), response.statusCode().value())) {
            return Mono.just(response);
        }
        Duration left = call.transaction().remaining();
        return ResponseTimer.start(left)
                .limitBody(
                        response.body((message, context) -> message.getBody()).map(CompleteResponses::takeBytes), left)
                .collectList()
                .map(chunks -> copy(
                        response,
                        response.headers().asHttpHeaders(),
                        Flux.fromIterable(chunks).map(DefaultDataBufferFactory.sharedInstance::wrap)))
                .onErrorResume(
                        failure -> isConsumed(failure) ? Mono.just(response) : Mono.error(failed(response, failure)));
    }

    /** Returns the response for the application. {@code mutate()} would need codecs. */
    static ClientResponse withoutInternalHeaders(ClientResponse response) {
        if (Headers.removeInternal(() -> response.headers().asHttpHeaders())) {
            return response;
        }
        return copy(
                response,
                Headers.withoutInternal(response.headers().asHttpHeaders()),
                response.body((message, context) -> message.getBody()));
    }

    /** A filter of the application has read the body. Spring's connectors report that without an exception type of its own. */
    private static boolean isConsumed(Throwable failure) {
        return failure instanceof IllegalStateException
                && String.valueOf(failure.getMessage()).startsWith("The client response body");
    }

    private static Throwable failed(ClientResponse response, Throwable failure) {
        return WebClientResponseException.create(
                        response.statusCode(),
                        "",
                        Headers.withoutInternal(response.headers().asHttpHeaders()),
                        new byte[0],
                        null,
                        response.request())
                .initCause(failure);
    }

    private static ClientResponse copy(ClientResponse response, HttpHeaders headers, Flux<DataBuffer> body) {
        return ClientResponse.create(response.statusCode(), response.strategies())
                .headers(target -> headers.forEach(target::addAll))
                .cookies(cookies -> cookies.addAll(response.cookies()))
                .request(response.request())
                .body(body)
                .build();
    }

    /** Copies the content of a buffer, and releases it. */
    static byte[] takeBytes(DataBuffer buffer) {
        byte[] bytes = new byte[buffer.readableByteCount()];
        buffer.read(bytes);
        DataBufferUtils.release(buffer);
        return bytes;
    }
}
