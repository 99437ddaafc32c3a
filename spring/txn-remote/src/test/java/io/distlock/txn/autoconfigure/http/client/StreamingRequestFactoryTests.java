package io.distlock.txn.autoconfigure.http.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.mock.http.client.MockClientHttpRequest;
import org.springframework.mock.http.client.MockClientHttpResponse;

class StreamingRequestFactoryTests {

    @Test
    void bufferedRequestKeepsItsAttributes() throws IOException {
        MockClientHttpRequest sent = new MockClientHttpRequest(HttpMethod.GET, URI.create("/orders"));
        sent.setResponse(new MockClientHttpResponse(new byte[] {1}, 200));
        ClientHttpRequest request = new StreamingRequestFactory((uri, method) -> sent, List.of(), (uri, method) -> true)
                .createRequest(sent.getURI(), sent.getMethod());
        request.getAttributes().put("tenant", "acme");

        try (ClientHttpResponse response = request.execute()) {
            assertThat(response.getBody().readAllBytes()).containsExactly(1);
            assertThat(response.getBody().readAllBytes()).containsExactly(1);
        }
        assertThat(sent.getAttributes()).containsEntry("tenant", "acme");
    }
}
