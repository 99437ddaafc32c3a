package io.distlock.txn.autoconfigure.http.reactive;

import io.distlock.txn.autoconfigure.http.DeclaredBeans;
import io.distlock.txn.autoconfigure.http.HttpClientTransports;
import io.distlock.txn.autoconfigure.http.TargetClients;
import java.net.http.HttpClient;
import java.util.function.Function;
import java.util.function.Supplier;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.http.client.HttpClientSettings;
import org.springframework.boot.http.client.autoconfigure.reactive.ClientHttpConnectorBuilderCustomizer;
import org.springframework.boot.http.client.reactive.ClientHttpConnectorBuilder;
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
        Function<HttpClientSettings, ClientHttpConnector> connectors = connectors(builder, name);
        ClientHttpConnectorBuilder<ClientHttpConnector> decorated = settings -> {
            ClientHttpConnector connector = builder.build(settings);
            return new BranchConnector(
                    connector, HttpClientTransports.create(clients, settings, connectors, connector));
        };
        return decorated;
    }

    private Function<HttpClientSettings, ClientHttpConnector> connectors(
            ClientHttpConnectorBuilder<?> builder, String name) {
        // A default pool can be small, and calls that wait for a row would fill it.
        if (beans.isBootDefault(name, ClientHttpConnectorBuilderCustomizer.class)) {
            return settings ->
                    PooledConnector.create(clients.get(), settings.withReadTimeout(null), settings.readTimeout());
        }
        if (!(builder instanceof JdkClientHttpConnectorBuilder jdk)) {
            return builder::build;
        }
        return jdk.withHttpClientCustomizer(client -> client.followRedirects(HttpClient.Redirect.NEVER))::build;
    }
}
