package io.distlock.txn.autoconfigure.http.client;

import io.distlock.txn.autoconfigure.http.CallDeadline;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.http.HttpRequest;
import org.springframework.http.StreamingHttpOutputMessage;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.util.StreamUtils;

/**
 * Sends calls through any request factory. Another thread waits for the response, because a factory takes no timeout for a single request,
 * and socket reads ignore interrupts. A call that exceeds its timeout always fails with {@link HttpTimeoutException}. Thread-safe.
 */
public record FactoryCallSender(ClientHttpRequestFactory factory, Executor threads) implements CallSender {

    @Override
    public ClientHttpResponse send(HttpRequest request, byte[] body, Duration timeout) throws IOException {
        ClientHttpRequest copy = copy(request, body);
        CallDeadline deadline = CallDeadline.after(timeout);
        FutureTask<ClientHttpResponse> exchange = new FutureTask<>(() -> {
            try {
                return exchange(copy);
            } catch (IOException | RuntimeException e) {
                if (deadline.hasPassed()) {
                    throw timedOut(timeout, e);
                }
                throw e;
            }
        });
        threads.execute(exchange);
        try {
            return exchange.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw timedOut(timeout, null);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("Request was interrupted", e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException unchecked) {
                throw unchecked;
            }
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        } finally {
            exchange.cancel(true);
        }
    }

    @Override
    public void destroy() throws Exception {
        if (factory instanceof DisposableBean disposable) {
            disposable.destroy();
        }
    }

    private ClientHttpRequest copy(HttpRequest request, byte[] body) throws IOException {
        ClientHttpRequest copy = factory.createRequest(request.getURI(), request.getMethod());
        request.getHeaders().forEach(copy.getHeaders()::addAll);
        copy.getAttributes().putAll(request.getAttributes());
        if (body.length > 0 && copy instanceof StreamingHttpOutputMessage streaming) {
            streaming.setBody(new Bytes(body));
        } else if (body.length > 0) {
            copy.getBody().write(body);
        }
        return copy;
    }

    private static HttpTimeoutException timedOut(Duration timeout, @Nullable Exception lateFailure) {
        HttpTimeoutException timedOut =
                new HttpTimeoutException("No complete response within %d ms".formatted(timeout.toMillis()));
        if (lateFailure != null) {
            timedOut.addSuppressed(lateFailure);
        }
        return timedOut;
    }

    private static ClientHttpResponse exchange(ClientHttpRequest request) throws IOException {
        try (ClientHttpResponse response = request.execute()) {
            return new BufferedCallResponse(
                    response.getStatusCode(),
                    response.getStatusText(),
                    response.getHeaders(),
                    new ByteArrayInputStream(body(response)));
        }
    }

    /** {@code HttpURLConnection} throws instead of returning the empty body of an error. */
    private static byte[] body(ClientHttpResponse response) throws IOException {
        return response.getHeaders().getContentLength() == 0
                ? new byte[0]
                : response.getBody().readAllBytes();
    }

    /** Repeatable, so that a client can answer an authentication challenge. */
    private static final class Bytes implements StreamingHttpOutputMessage.Body {

        private final byte[] bytes;

        Bytes(byte[] bytes) {
            this.bytes = bytes;
        }

        @Override
        public void writeTo(OutputStream output) throws IOException {
            StreamUtils.copy(bytes, output);
        }

        @Override
        public boolean repeatable() {
            return true;
        }
    }
}
