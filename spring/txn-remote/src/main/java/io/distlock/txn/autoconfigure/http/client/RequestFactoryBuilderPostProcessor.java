package io.distlock.txn.autoconfigure.http.client;

import io.distlock.txn.autoconfigure.http.DeclaredBeans;
import io.distlock.txn.autoconfigure.http.HttpClientTransports;
import io.distlock.txn.autoconfigure.http.TargetClients;
import java.net.http.HttpClient;
import java.util.function.Function;
import java.util.function.Supplier;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.http.client.ClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.HttpClientSettings;
import org.springframework.boot.http.client.JdkClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.SimpleClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.autoconfigure.ClientHttpRequestFactoryBuilderCustomizer;
import org.springframework.http.client.ClientHttpRequestFactory;

/** Makes clients that Spring Boot builds use {@link BranchRequestFactory}. Beans of a more specific type stay as they are. Thread-safe. */
record RequestFactoryBuilderPostProcessor(Supplier<TargetClients> clients, DeclaredBeans beans)
        implements BeanPostProcessor {

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (!(bean instanceof ClientHttpRequestFactoryBuilder<?> builder)) {
            return bean;
        }
        beans.checkRedirects(
                name,
                ClientHttpRequestFactoryBuilder.class,
                "httpBranchRequestFactoryBuilder",
                builder instanceof JdkClientHttpRequestFactoryBuilder
                        || builder instanceof SimpleClientHttpRequestFactoryBuilder
                        || beans.isBootDefault(name, ClientHttpRequestFactoryBuilderCustomizer.class));
        if (!beans.isDeclaredAs(name, ClientHttpRequestFactoryBuilder.class)) {
            return bean;
        }
        Function<HttpClientSettings, CallSender> senders = senders(builder, name);
        ClientHttpRequestFactoryBuilder<ClientHttpRequestFactory> decorated = settings -> {
            ClientHttpRequestFactory factory = builder.build(settings);
            return new BranchRequestFactory(
                    factory, HttpClientTransports.create(clients, settings, senders, sender(factory)), clients);
        };
        return decorated;
    }

    private Function<HttpClientSettings, CallSender> senders(ClientHttpRequestFactoryBuilder<?> builder, String name) {
        // The default pools of Apache HttpClient and Jetty are small, and calls that wait for a row would fill them.
        if (!(builder instanceof SimpleClientHttpRequestFactoryBuilder)
                && beans.isBootDefault(name, ClientHttpRequestFactoryBuilderCustomizer.class)) {
            return settings -> new JdkCallSender(settings.withReadTimeout(null), settings.readTimeout());
        }
        if (!(builder instanceof JdkClientHttpRequestFactoryBuilder jdk)) {
            return settings -> sender(builder.build(settings));
        }
        return settings ->
                sender(jdk.withHttpClientCustomizer(client -> client.followRedirects(HttpClient.Redirect.NEVER))
                        .build(settings));
    }

    private CallSender sender(ClientHttpRequestFactory factory) {
        return new FactoryCallSender(factory, task -> clients.get().waiters().execute(task));
    }
}
