package io.distlock.txn.autoconfigure.http.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.distlock.devservers.TestTimeout;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.http.client.HttpClientSettings;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.mock.http.client.MockClientHttpRequest;

class JdkCallSenderTests {

    private final JdkCallSender sender = new JdkCallSender(HttpClientSettings.defaults(), null);
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

    JdkCallSenderTests() throws IOException {}

    @AfterEach
    void stop() throws Exception {
        server.stop(0);
        sender.destroy();
    }

    @Test
    void largeBodyTravelsBothWaysAndIsDecompressed() throws IOException {
        String text = "книга ".repeat(200_000);
        MockClientHttpRequest request = requestTo(exchange -> {
            byte[] received = exchange.getRequestBody().readAllBytes();
            exchange.getResponseHeaders().add("Content-Encoding", "gzip");
            exchange.getResponseHeaders()
                    .put("Tenant", exchange.getRequestHeaders().get("Tenant"));
            exchange.sendResponseHeaders(201, 0);
            try (OutputStream body = new GZIPOutputStream(exchange.getResponseBody())) {
                body.write(received);
            }
        });
        request.getHeaders().add("Tenant", "north");
        request.getHeaders().add("Connection", "keep-alive");

        try (ClientHttpResponse response = sender.send(request, text.getBytes(UTF_8), TestTimeout.LIMIT)) {
            assertThat(response.getStatusText()).isEqualTo("Created");
            assertThat(response.getHeaders().get("Tenant")).containsExactly("north");
            assertThat(response.getHeaders().get("Content-Encoding")).isNull();
            assertThat(new String(response.getBody().readAllBytes(), UTF_8)).isEqualTo(text);
        }
    }

    @Test
    void bodyThatNeverEndsTimesOut() {
        MockClientHttpRequest request = requestTo(exchange -> {
            exchange.sendResponseHeaders(200, 2);
            exchange.getResponseBody().write('a');
            exchange.getResponseBody().flush();
        });

        assertThatThrownBy(() -> sender.send(request, new byte[0], Duration.ofMillis(500)))
                .isInstanceOf(HttpTimeoutException.class);
    }

    private MockClientHttpRequest requestTo(HttpHandler handler) {
        server.createContext("/", handler);
        server.start();
        return new MockClientHttpRequest(
                HttpMethod.POST,
                URI.create("http://localhost:" + server.getAddress().getPort()));
    }
}
