package io.distlock.boot3.http;

import io.distlock.txn.autoconfigure.http.CallTransports;
import io.distlock.txn.autoconfigure.http.DeclaredBeans;
import io.distlock.txn.autoconfigure.http.TargetClients;
import io.distlock.txn.autoconfigure.http.TransportSettings;
import io.distlock.txn.autoconfigure.http.client.BranchRequestFactory;
import io.distlock.txn.autoconfigure.http.client.CallSender;
import io.distlock.txn.autoconfigure.http.client.FactoryCallSender;
import io.distlock.txn.autoconfigure.http.client.JdkCallSender;
import java.net.http.HttpClient;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.http.client.ClientHttpRequestFactoryBuilderCustomizer;
import org.springframework.boot.http.client.ClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.ClientHttpRequestFactorySettings;
import org.springframework.boot.http.client.ClientHttpRequestFactorySettings.Redirects;
import org.springframework.boot.http.client.HttpClientSettings;
import org.springframework.boot.http.client.HttpRedirects;
import org.springframework.boot.http.client.JdkClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.SimpleClientHttpRequestFactoryBuilder;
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
        Function<TransportSettings, CallSender> senders = senders(builder, name);
        ClientHttpRequestFactoryBuilder<ClientHttpRequestFactory> decorated = settings -> {
            ClientHttpRequestFactory factory = builder.build(settings);
            return new BranchRequestFactory(
                    factory, new CallTransports<>(clients, read(settings), senders, sender(factory)), clients);
        };
        return decorated;
    }

    private Function<TransportSettings, CallSender> senders(ClientHttpRequestFactoryBuilder<?> builder, String name) {
        // The default pools of Apache HttpClient and Jetty are small, and calls that wait for a row would fill them.
        if (!(builder instanceof SimpleClientHttpRequestFactoryBuilder)
                && beans.isBootDefault(name, ClientHttpRequestFactoryBuilderCustomizer.class)) {
            return settings -> new JdkCallSender(
                    new HttpClientSettings(
                            HttpRedirects.DONT_FOLLOW, settings.connectTimeout(), null, settings.sslBundle()),
                    settings.readTimeout());
        }
        if (!(builder instanceof JdkClientHttpRequestFactoryBuilder jdk)) {
            return settings -> sender(builder.build(ofCalls(settings)));
        }
        return settings ->
                sender(jdk.withHttpClientCustomizer(client -> client.followRedirects(HttpClient.Redirect.NEVER))
                        .build(ofCalls(settings)));
    }

    private CallSender sender(ClientHttpRequestFactory factory) {
        return new FactoryCallSender(factory, task -> clients.get().waiters().execute(task));
    }

    private static TransportSettings read(@Nullable ClientHttpRequestFactorySettings settings) {
        return settings == null
                ? new TransportSettings(null, null, null)
                : new TransportSettings(settings.connectTimeout(), settings.readTimeout(), settings.sslBundle());
    }

    private static ClientHttpRequestFactorySettings ofCalls(TransportSettings settings) {
        return new ClientHttpRequestFactorySettings(
                Redirects.DONT_FOLLOW, settings.connectTimeout(), settings.readTimeout(), settings.sslBundle());
    }
}
