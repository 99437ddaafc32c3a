package io.distlock.txn.autoconfigure.http.client;

import io.distlock.txn.autoconfigure.http.Headers;
import io.distlock.txn.remote.RemoteHeaders;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.List;
import java.util.function.BiPredicate;
import org.springframework.http.HttpMethod;
import org.springframework.http.StreamingHttpOutputMessage;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.InterceptingClientHttpRequestFactory;
import org.springframework.http.client.support.HttpRequestWrapper;

/**
 * Skips the interceptor chain if it consists of the {@link BranchInterceptor} and the request is not a branch, because Spring buffers the
 * body of every intercepted request. Thread-safe.
 */
final class StreamingRequestFactory extends InterceptingClientHttpRequestFactory {

    /** The field in which {@code RestTemplate} and {@code DefaultRestClient} cache the factory that this class replaces. */
    static final String FIELD = "interceptingRequestFactory";

    private final List<ClientHttpRequestInterceptor> interceptors;
    private final BiPredicate<URI, HttpMethod> buffering;

    /** @param interceptors the client's own list, which can change */
    StreamingRequestFactory(
            ClientHttpRequestFactory factory,
            List<ClientHttpRequestInterceptor> interceptors,
            BiPredicate<URI, HttpMethod> buffering) {
        super(factory, interceptors);
        this.interceptors = interceptors;
        this.buffering = buffering;
    }

    @Override
    protected ClientHttpRequest createRequest(URI uri, HttpMethod method, ClientHttpRequestFactory factory) {
        boolean isDirect = interceptors.size() == 1
                && interceptors.get(0) instanceof BranchInterceptor only
                && !buffering.test(uri, method)
                && only.admitsDirectly(method, uri);
        if (!isDirect) {
            return intercepted(uri, method, factory);
        }
        try {
            return new DirectRequest(factory.createRequest(uri, method));
        } catch (IOException e) {
            // This method cannot throw it. The intercepted request calls the factory again when it is executed.
            return intercepted(uri, method, factory);
        }
    }

    /** Tests the predicate with the final URI, as Spring does. */
    private ClientHttpRequest intercepted(URI uri, HttpMethod method, ClientHttpRequestFactory factory) {
        return super.createRequest(uri, method, (target, verb) -> {
            ClientHttpRequest request = factory.createRequest(target, verb);
            return buffering.test(target, verb) ? new BufferedRequest(request) : request;
        });
    }

    /** Removes a context that the application copied from an incoming request, as the interceptor does. */
    private static final class DirectRequest extends HttpRequestWrapper
            implements ClientHttpRequest, StreamingHttpOutputMessage {

        private final ClientHttpRequest delegate;

        DirectRequest(ClientHttpRequest delegate) {
            super(delegate);
            this.delegate = delegate;
        }

        @Override
        public ClientHttpResponse execute() throws IOException {
            Headers.remove(delegate.getHeaders(), RemoteHeaders.CONTEXT);
            return delegate.execute();
        }

        @Override
        public void setBody(Body body) {
            if (delegate instanceof StreamingHttpOutputMessage streaming) {
                streaming.setBody(body);
                return;
            }
            try {
                body.writeTo(delegate.getBody());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public OutputStream getBody() throws IOException {
            return delegate.getBody();
        }
    }
}
