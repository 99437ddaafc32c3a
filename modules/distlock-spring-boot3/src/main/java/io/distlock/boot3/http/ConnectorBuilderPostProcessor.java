package io.distlock.boot3.http;

import io.distlock.txn.autoconfigure.http.CallTransports;
import io.distlock.txn.autoconfigure.http.DeclaredBeans;
import io.distlock.txn.autoconfigure.http.TargetClients;
import io.distlock.txn.autoconfigure.http.TransportSettings;
import io.distlock.txn.autoconfigure.http.reactive.BranchConnector;
import io.distlock.txn.autoconfigure.http.reactive.PooledConnector;
import java.net.http.HttpClient;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.http.client.reactive.ClientHttpConnectorBuilderCustomizer;
import org.springframework.boot.http.client.HttpClientSettings;
import org.springframework.boot.http.client.HttpRedirects;
import org.springframework.boot.http.client.reactive.ClientHttpConnectorBuilder;
import org.springframework.boot.http.client.reactive.ClientHttpConnectorSettings;
import org.springframework.boot.http.client.reactive.JdkClientHttpConnectorBuilder;
import org.springframework.http.client.reactive.ClientHttpConnector;

/** Makes clients that Spring Boot builds use {@link BranchConnector}. Beans of a more specific type stay as they are. Thread-safe. */
record ConnectorBuilderPostProcessor(Supplier<TargetClients> clients, DeclaredBeans beans)
        implements BeanPostProcessor {

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (!(bean instanceof ClientHttpConnectorBuilder<?> builder)) {
            return bean;
        }
        beans.checkRedirects(
                name,
                ClientHttpConnectorBuilder.class,
                "httpBranchConnectorBuilder",
                builder instanceof JdkClientHttpConnectorBuilder
                        || beans.isBootDefault(name, ClientHttpConnectorBuilderCustomizer.class));
        if (!beans.isDeclaredAs(name, ClientHttpConnectorBuilder.class)) {
            return bean;
        }
        Function<TransportSettings, ClientHttpConnector> connectors = connectors(builder, name);
        ClientHttpConnectorBuilder<ClientHttpConnector> decorated = settings -> {
            ClientHttpConnector connector = builder.build(settings);
            return new BranchConnector(connector, new CallTransports<>(clients, read(settings), connectors, connector));
        };
        return decorated;
    }

    private Function<TransportSettings, ClientHttpConnector> connectors(
            ClientHttpConnectorBuilder<?> builder, String name) {
        // A default pool can be small, and calls that wait for a row would fill it.
        if (beans.isBootDefault(name, ClientHttpConnectorBuilderCustomizer.class)) {
            return settings -> PooledConnector.create(
                    clients.get(),
                    new HttpClientSettings(
                            HttpRedirects.DONT_FOLLOW, settings.connectTimeout(), null, settings.sslBundle()),
                    settings.readTimeout());
        }
        if (!(builder instanceof JdkClientHttpConnectorBuilder jdk)) {
            return settings -> builder.build(ofCalls(settings));
        }
        return settings -> jdk.withHttpClientCustomizer(client -> client.followRedirects(HttpClient.Redirect.NEVER))
                .build(ofCalls(settings));
    }

    private static TransportSettings read(@Nullable ClientHttpConnectorSettings settings) {
        return settings == null
                ? new TransportSettings(null, null, null)
                : new TransportSettings(settings.connectTimeout(), settings.readTimeout(), settings.sslBundle());
    }

    private static ClientHttpConnectorSettings ofCalls(TransportSettings settings) {
        return new ClientHttpConnectorSettings(
                HttpRedirects.DONT_FOLLOW, settings.connectTimeout(), settings.readTimeout(), settings.sslBundle());
    }
}
