package io.distlock.txn.autoconfigure.http.client;

import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.util.Map;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.BufferingClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpResponse;

/** Buffers a request and its response. Unlike Spring's own wrapper, it passes the attributes on. Confined to one thread. */
record BufferedRequest(ClientHttpRequest target, ClientHttpRequest buffered) implements ClientHttpRequest {

    static ClientHttpRequest of(ClientHttpRequest target) throws IOException {
        return new BufferedRequest(
                target,
                new BufferingClientHttpRequestFactory((uri, method) -> target)
                        .createRequest(target.getURI(), target.getMethod()));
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

    @Override
    public HttpMethod getMethod() {
        return target.getMethod();
    }

    @Override
    public URI getURI() {
        return target.getURI();
    }

    @Override
    public Map<String, Object> getAttributes() {
        return target.getAttributes();
    }
}
