package io.distlock.txn.autoconfigure.http.client;

import static io.distlock.txn.autoconfigure.http.client.ClientApplication.ORDER;
import static io.distlock.txn.autoconfigure.http.client.ClientApplication.calling;
import static io.distlock.txn.autoconfigure.http.client.ClientApplication.inTransaction;
import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.autoconfigure.http.client.ClientApplication.Client;
import io.distlock.txn.autoconfigure.http.client.StubServer.Received;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.boot.http.client.ClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.HttpClientSettings;
import org.springframework.boot.http.client.HttpRedirects;
import org.springframework.boot.http.client.reactive.ClientHttpConnectorBuilder;
import org.springframework.context.annotation.Bean;
import reactor.core.publisher.Mono;

/** Calls neither wait for the connections of a default pool, nor hold theirs forever. */
class CallConnectionTests {

    @AutoClose
    private final StubServer stock = StubServer.plain();

    @Test
    void callsDoNotUseThePoolOfADetectedLibrary() {
        calling(stock)
                .withBean("org.springframework.boot.Detected", ExhaustedPools.class)
                .run(context -> {
                    for (Client client : Client.values()) {
                        inTransaction(context, client.post(context, stock.url() + "/take"));
                    }
                });

        assertThat(stock.requests("/take")).hasSize(2).allMatch(Received::hasTransaction);
    }

    @Test
    void factoryWithoutAReadTimeoutGetsOneThatOutlastsTheTransaction() {
        List<HttpClientSettings> built = new CopyOnWriteArrayList<>();
        ClientHttpRequestFactoryBuilder<?> recording = settings -> {
            built.add(settings);
            return ClientHttpRequestFactoryBuilder.simple().build(settings);
        };

        calling(stock)
                .withBean(ClientHttpRequestFactoryBuilder.class, () -> recording)
                .run(context -> {
                    Runnable call = Client.REST_CLIENT.post(context, stock.url() + "/take");
                    for (int minutes : List.of(6, 7, 1440)) {
                        inTransaction(context, ORDER.withTimeout(Duration.ofMinutes(minutes)), call);
                    }
                });

        assertThat(built)
                .filteredOn(settings -> settings.redirects() == HttpRedirects.DONT_FOLLOW)
                .extracting(HttpClientSettings::readTimeout)
                .containsExactly(Duration.ofMinutes(8), Duration.ofMinutes(4096));
    }

    /** Stands in for Spring Boot's auto-configuration with Apache HttpClient, whose five connections to the host are in use. */
    static class ExhaustedPools {

        @Bean
        ClientHttpRequestFactoryBuilder<?> requestFactories() {
            return settings -> (uri, method) -> {
                throw new IOException("No free connection");
            };
        }

        @Bean
        ClientHttpConnectorBuilder<?> connectors() {
            return settings -> (method, uri, callback) -> Mono.error(new IOException("No free connection"));
        }
    }
}
