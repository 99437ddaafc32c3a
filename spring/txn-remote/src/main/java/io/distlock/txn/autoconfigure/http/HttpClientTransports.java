package io.distlock.txn.autoconfigure.http;

import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.http.client.HttpClientSettings;
import org.springframework.boot.http.client.HttpRedirects;

/** Creates {@link CallTransports} for the builders of Spring Boot 4. */
public final class HttpClientTransports {

    private HttpClientTransports() {}

    public static <T> CallTransports<T> create(
            Supplier<TargetClients> clients,
            @Nullable HttpClientSettings settings,
            Function<HttpClientSettings, T> builder,
            T original) {
        HttpClientSettings ofClient = Objects.requireNonNullElse(settings, HttpClientSettings.defaults());
        return new CallTransports<>(
                clients,
                new TransportSettings(ofClient.connectTimeout(), ofClient.readTimeout(), ofClient.sslBundle()),
                ofCalls -> builder.apply(ofClient.withRedirects(HttpRedirects.DONT_FOLLOW)
                        .withTimeouts(ofCalls.connectTimeout(), ofCalls.readTimeout())
                        .withSslBundle(ofCalls.sslBundle())),
                original);
    }
}
