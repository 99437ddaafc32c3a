package io.distlock.txn.autoconfigure.http.reactive;

import io.distlock.txn.autoconfigure.http.Headers;
import io.distlock.txn.autoconfigure.http.TargetClients;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.http.client.HttpClientSettings;
import org.springframework.boot.http.client.JdkHttpClientBuilder;
import org.springframework.http.HttpHeaders;
import org.springframework.http.client.reactive.ClientHttpConnector;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import reactor.core.publisher.Mono;

/** Creates connectors that have the settings of Spring Boot's default connector, but start no thread for each response. */
public final class PooledConnector {

    private PooledConnector() {}

    /** Takes the read timeout apart from the other settings, because the JDK applies it to each request. */
    public static ClientHttpConnector create(
            TargetClients clients, HttpClientSettings connection, @Nullable Duration readTimeout) {
        HttpClient client = new JdkHttpClientBuilder()
                .withCustomizer(builder -> builder.version(HttpClient.Version.HTTP_1_1))
                .build(connection);
        JdkClientHttpConnector connector = new JdkClientHttpConnector(clients.pooled(client));
        Optional.ofNullable(readTimeout).ifPresent(connector::setReadTimeout);
        return (method, uri, callback) -> connector.connect(method, uri, request -> {
            // This connector cannot decompress responses.
            request.beforeCommit(
                    () -> Mono.fromRunnable(() -> Headers.remove(request.getHeaders(), HttpHeaders.ACCEPT_ENCODING)));
            return callback.apply(request);
        });
    }
}
