package io.distlock.txn.autoconfigure.http.client;

import io.distlock.txn.autoconfigure.http.BlockingClient;
import io.distlock.txn.autoconfigure.http.Headers;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscribers;
import java.time.Duration;
import java.util.Locale;
import java.util.Set;
import java.util.zip.GZIPInputStream;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.http.client.HttpClientSettings;
import org.springframework.boot.http.client.JdkHttpClientBuilder;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.client.ClientHttpResponse;

/**
 * Takes the place of Spring Boot's default request factories, which limit connections or can start two threads for each request. Settings,
 * headers and compression work as in {@code JdkClientHttpRequestFactory}. Thread-safe.
 */
public final class JdkCallSender implements CallSender {

    /** The JDK sets these itself, and rejects them unless {@code jdk.httpclient.allowRestrictedHeaders} lists them. */
    private static final Set<String> RESTRICTED = Set.of("connection", "expect", "host", "upgrade");

    private final BlockingClient client;
    private final @Nullable Duration readTimeout;

    /** Takes the read timeout apart from the other settings, because the JDK applies it to each request. */
    public JdkCallSender(HttpClientSettings connection, @Nullable Duration readTimeout) {
        this.client = new BlockingClient(executor -> new JdkHttpClientBuilder()
                .withCustomizer(builder -> builder.executor(executor).version(HttpClient.Version.HTTP_1_1))
                .build(connection));
        this.readTimeout = readTimeout;
    }

    @Override
    public ClientHttpResponse send(org.springframework.http.HttpRequest request, byte[] body, Duration timeout)
            throws IOException {
        HttpRequest.Builder builder = HttpRequest.newBuilder(request.getURI())
                .method(
                        request.getMethod().name(),
                        body.length == 0 ? BodyPublishers.noBody() : BodyPublishers.ofByteArray(body));
        request.getHeaders().forEach((name, values) -> values.forEach(value -> addHeader(builder, name, value)));
        if (!Headers.contains(request.getHeaders(), HttpHeaders.ACCEPT_ENCODING)) {
            builder.header(HttpHeaders.ACCEPT_ENCODING, "gzip, deflate");
        }
        try {
            return decode(client.send(builder, shorten(timeout), BodySubscribers.ofByteArray()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("Request was interrupted", e);
        }
    }

    @Override
    public void destroy() throws Exception {
        client.close();
    }

    /** A read timeout of zero means none. */
    private Duration shorten(Duration timeout) {
        return readTimeout != null && !readTimeout.isZero() && readTimeout.compareTo(timeout) < 0
                ? readTimeout
                : timeout;
    }

    private static void addHeader(HttpRequest.Builder request, String name, String value) {
        if (name.equalsIgnoreCase(HttpHeaders.CONTENT_LENGTH)) {
            return;
        }
        try {
            request.header(name, value == null ? "" : value);
        } catch (IllegalArgumentException e) {
            if (!RESTRICTED.contains(name.toLowerCase(Locale.ROOT))) {
                throw e;
            }
        }
    }

    private static ClientHttpResponse decode(HttpResponse<byte[]> response) throws IOException {
        HttpHeaders headers = new HttpHeaders();
        response.headers().map().forEach(headers::addAll);
        InputStream body = new ByteArrayInputStream(response.body());
        String encoding = response.body().length == 0 ? null : headers.getFirst(HttpHeaders.CONTENT_ENCODING);
        boolean gzip = "gzip".equalsIgnoreCase(encoding);
        if (gzip || "deflate".equalsIgnoreCase(encoding)) {
            Headers.remove(headers, HttpHeaders.CONTENT_ENCODING);
            Headers.remove(headers, HttpHeaders.CONTENT_LENGTH);
            body = gzip ? new GZIPInputStream(body) : new InflaterInputStream(body);
        }
        HttpStatusCode status = HttpStatusCode.valueOf(response.statusCode());
        return new BufferedCallResponse(
                status, status instanceof HttpStatus known ? known.getReasonPhrase() : "", headers, body);
    }
}
