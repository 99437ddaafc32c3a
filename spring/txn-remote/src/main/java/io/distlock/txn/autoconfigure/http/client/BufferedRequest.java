package io.distlock.txn.autoconfigure.http.client;

import java.io.IOException;
import java.io.OutputStream;
import org.springframework.http.HttpHeaders;
import org.springframework.http.client.BufferingClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.support.HttpRequestWrapper;

/** Buffers a request and its response. Unlike Spring's own wrapper, it passes the attributes on. Confined to one thread. */
final class BufferedRequest extends HttpRequestWrapper implements ClientHttpRequest {

    private final ClientHttpRequest buffered;

    BufferedRequest(ClientHttpRequest target) throws IOException {
        super(target);
        this.buffered = new BufferingClientHttpRequestFactory((uri, method) -> target)
                .createRequest(target.getURI(), target.getMethod());
    }

    @Override
    public ClientHttpResponse execute() throws IOException {
        return buffered.execute();
    }

    @Override
    public OutputStream getBody() throws IOException {
        return buffered.getBody();
    }

    @Override
    public HttpHeaders getHeaders() {
        return buffered.getHeaders();
    }
}
