package io.distlock.txn.autoconfigure.http;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Sends requests for threads that wait for the whole response. The JDK's client runs without worker threads here, which saves most of its
 * thread switches: the caller writes, and the selector thread reads. Request bodies and subscribers must therefore never block. Thread-safe.
 */
public final class BlockingClient implements AutoCloseable {

    private final HttpClient client;

    public BlockingClient(HttpClient.Builder builder) {
        this(executor -> builder.executor(executor).build());
    }

    /** @param builder builds the client with the given executor */
    public BlockingClient(Function<Executor, HttpClient> builder) {
        this.client = builder.apply(Runnable::run);
    }

    /**
     * Avoids {@code sendAsync}, which starts a thread for each response on machines with one or two processors.
     *
     * @param timeout covers the body too
     */
    public <T> HttpResponse<T> send(HttpRequest.Builder request, Duration timeout, BodySubscriber<T> body)
            throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        return client.send(
                request.timeout(timeout).build(),
                response ->
                        response.headers().firstValueAsLong("Content-Length").orElse(-1) == 0
                                ? body
                                : new BoundedBody<>(body, deadlineNanos));
    }

    /** Ends the selector thread at once where this Java version can. */
    @Override
    public void close() throws Exception {
        if ((Object) client instanceof AutoCloseable closeable) {
            closeable.close();
        }
    }

    /** The timeout of a request ends with the response headers. */
    private static final class BoundedBody<T> implements BodySubscriber<T> {

        private final BodySubscriber<T> delegate;
        private final long deadlineNanos;
        private final CompletableFuture<T> body = new CompletableFuture<>();

        BoundedBody(BodySubscriber<T> delegate, long deadlineNanos) {
            this.delegate = delegate;
            this.deadlineNanos = deadlineNanos;
        }

        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // the outcome goes to the body
        public void onSubscribe(Flow.Subscription subscription) {
            delegate.getBody()
                    .toCompletableFuture()
                    .copy()
                    .orTimeout(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)
                    .whenComplete((value, failure) -> {
                        if (failure == null) {
                            body.complete(value);
                        } else if (failure instanceof TimeoutException) {
                            body.completeExceptionally(new HttpTimeoutException("The response body timed out"));
                            subscription.cancel();
                        } else {
                            body.completeExceptionally(failure);
                        }
                    });
            delegate.onSubscribe(subscription);
        }

        @Override
        public void onNext(List<ByteBuffer> buffers) {
            delegate.onNext(buffers);
        }

        @Override
        public void onError(Throwable failure) {
            body.completeExceptionally(failure);
            delegate.onError(failure);
        }

        @Override
        public void onComplete() {
            delegate.onComplete();
        }

        @Override
        public CompletionStage<T> getBody() {
            return body;
        }
    }
}
