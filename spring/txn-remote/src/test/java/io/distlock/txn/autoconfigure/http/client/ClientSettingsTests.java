package io.distlock.txn.autoconfigure.http.client;

import static io.distlock.txn.autoconfigure.http.client.ClientApplication.ORDER;
import static io.distlock.txn.autoconfigure.http.client.ClientApplication.calling;
import static io.distlock.txn.autoconfigure.http.client.ClientApplication.inTransaction;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import feign.Feign;
import feign.Request;
import feign.RequestLine;
import feign.Response;
import io.distlock.devservers.Certificates;
import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.txn.autoconfigure.http.BranchCaller;
import io.distlock.txn.autoconfigure.http.client.ClientApplication.Client;
import io.distlock.txn.autoconfigure.http.client.StubServer.Received;
import io.distlock.txn.autoconfigure.http.feign.FeignCapabilities;
import java.net.ProxySelector;
import java.net.http.HttpTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.http.client.ClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.JdkClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.reactive.ClientHttpConnectorBuilder;
import org.springframework.boot.http.client.reactive.JdkClientHttpConnectorBuilder;
import org.springframework.boot.restclient.autoconfigure.RestClientSsl;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundleKey;
import org.springframework.boot.ssl.SslBundleRegistry;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.jks.JksSslStoreBundle;
import org.springframework.boot.ssl.jks.JksSslStoreDetails;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.webclient.autoconfigure.WebClientSsl;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;

/** In a transaction, clients keep their settings, except that calls follow no redirects and end at the deadline. */
@Tag("slow")
class ClientSettingsTests {

    @TempDir
    static Path directory;

    private static Path keyStore;

    @AutoClose
    private final StubServer stock = StubServer.plain();

    @AutoClose
    private final StubServer other = StubServer.plain();

    @AutoClose
    private final Warnings warnings = new Warnings();

    @BeforeAll
    static void createCertificate() {
        keyStore = Certificates.keyStore(directory, "server");
    }

    @ParameterizedTest
    @CsvSource({
        "REST_CLIENT, spring.http.clients.read-timeout",
        "WEB_CLIENT, spring.http.clients.read-timeout",
        "REST_CLIENT, distlock.txn.http.targets.stock.read-timeout",
        "WEB_CLIENT, distlock.txn.http.targets.stock.read-timeout"
    })
    @Timeout(value = 2, unit = MINUTES)
    void readTimeoutEndsACallBeforeTheDeadline(Client client, String property) {
        calling(stock).withPropertyValues(property + "=100ms").run(context -> {
            Runnable call = client.post(context, stock.url() + "/silent");

            assertThat(inTransaction(context, ORDER.withTimeout(TestTimeout.NEVER), call))
                    .hasStackTraceContaining("TimeoutException");
        });
    }

    @ParameterizedTest
    @CsvSource({"jdk, /silent", "jdk, /endless", "simple, /silent", "simple, /endless"})
    @Timeout(value = 2, unit = MINUTES)
    void timeoutOfACallAppliesToAnyRequestFactory(String factory, String path) {
        calling(stock)
                .withPropertyValues(
                        "spring.http.clients.imperative.factory=" + factory,
                        "distlock.txn.http.targets.stock.read-timeout=300ms")
                .run(context -> {
                    Runnable call = Client.REST_CLIENT.post(context, stock.url() + path);

                    assertThat(inTransaction(context, ORDER.withTimeout(TestTimeout.NEVER), call))
                            .hasCauseInstanceOf(HttpTimeoutException.class);
                });
    }

    @ParameterizedTest
    @CsvSource({"/echo, 200 book", "/missing, 404", "/moved, 303"})
    void anotherRequestFactorySendsTheCallWithoutRedirects(String path, String expected) {
        List<String> responses = new ArrayList<>();

        calling(stock)
                .withPropertyValues("spring.http.clients.imperative.factory=simple")
                .run(context -> inTransaction(context, () -> context.getBean(RestClient.Builder.class)
                        .build()
                        .method(path.equals("/echo") ? HttpMethod.POST : HttpMethod.GET) // it redirects only GET
                        .uri(stock.url() + path)
                        .body(path.equals("/echo") ? "book" : "")
                        .exchange((request, response) ->
                                responses.add(response.getStatusCode().value() + " "
                                        + new String(response.getBody().readAllBytes(), UTF_8)))));

        assertThat(responses).map(String::strip).containsExactly(expected);
        assertThat(stock.requests(path))
                .singleElement()
                .matches(request -> request.hasTransaction()
                        && request.headers().getFirst("User-Agent").startsWith("Java/"));
    }

    @ParameterizedTest
    @EnumSource
    void proxyStaysInUseAndRedirectsAreNotFollowed(Client client) {
        calling(stock)
                .withBean(ProxySelector.class, () -> ProxySelector.of(other.address()))
                .withUserConfiguration(ProxiedBuilders.class)
                .run(context -> {
                    Throwable failure = inTransaction(context, client.post(context, stock.url() + "/moved"));

                    assertThat(other.requests("/")).singleElement().matches(Received::hasTransaction);
                    assertThat(failure).hasMessageContaining("redirects");
                });
    }

    @ParameterizedTest
    @EnumSource
    void builderBeansKeepTheirTypes(Client client) {
        calling(stock).withUserConfiguration(ConcreteBuilders.class).run(context -> {
            Throwable failure = inTransaction(context, client.post(context, stock.url() + "/moved"));

            assertThat(context)
                    .hasSingleBean(JdkClientHttpRequestFactoryBuilder.class)
                    .hasSingleBean(JdkClientHttpConnectorBuilder.class);
            assertThat(failure).hasMessageContaining("redirects");
        });
    }

    @Test
    void builderThatCannotDisableRedirectsStillSendsTheCall() {
        calling(stock)
                .withBean(
                        ClientHttpRequestFactoryBuilder.class,
                        () -> ClientHttpRequestFactoryBuilder.of(SimpleClientHttpRequestFactory::new))
                .run(context -> inTransaction(context, Client.REST_CLIENT.post(context, stock.url() + "/take")));

        assertThat(stock.requests("/take")).singleElement().matches(Received::hasTransaction);
        assertThat(warnings.text()).containsOnlyOnce(CallProblem.SETTINGS_REJECTED.tag());
    }

    @ParameterizedTest
    @CsvSource({
        "REST_CLIENT, spring.http.clients.ssl.bundle",
        "WEB_CLIENT, spring.http.clients.ssl.bundle",
        "REST_CLIENT, distlock.txn.http.targets.stock.ssl-bundle",
        "WEB_CLIENT, distlock.txn.http.targets.stock.ssl-bundle"
    })
    void optionsOfTheBundleApplyToCallsAndCommands(Client client, String property) throws Exception {
        try (StubServer secure = secureServer()) {
            withBundle(calling(secure)).withPropertyValues(property + "=own").run(context -> {
                inTransaction(context, client.post(context, secure.url() + "/take"));

                await().atMost(TestTimeout.LIMIT)
                        .until(() -> !secure.requests("/txn").isEmpty());
                assertThat(secure.requests("/take")).hasSize(1);
                assertThat(secure.requests("/"))
                        .extracting(Received::tlsProtocol)
                        .containsOnly("TLSv1.2");
            });
        }
    }

    @ParameterizedTest
    @CsvSource({
        "REST_CLIENT, spring.http.clients.ssl.bundle",
        "WEB_CLIENT, spring.http.clients.ssl.bundle",
        "REST_CLIENT, distlock.txn.http.targets.stock.ssl-bundle"
    })
    void renewedBundleAppliesToCallsAndCommands(Client client, String property) throws Exception {
        try (StubServer secure = secureServer()) {
            withBundle(calling(secure))
                    .withPropertyValues(
                            property + "=own",
                            "spring.ssl.bundle.jks.renewed.truststore.location=" + keyStore.toUri(),
                            "spring.ssl.bundle.jks.renewed.truststore.password=" + Certificates.PASSWORD,
                            "spring.ssl.bundle.jks.renewed.options.enabled-protocols=TLSv1.3")
                    .run(context -> {
                        Runnable call = client.post(context, secure.url() + "/take");
                        inTransaction(context, call);
                        await().atMost(TestTimeout.LIMIT)
                                .until(() -> !secure.requests("/txn").isEmpty());

                        context.getBean(SslBundleRegistry.class)
                                .updateBundle(
                                        "own", context.getBean(SslBundles.class).getBundle("renewed"));
                        inTransaction(context, call);

                        assertThat(secure.requests("/take"))
                                .extracting(Received::tlsProtocol)
                                .containsExactly("TLSv1.2", "TLSv1.3");
                        await().atMost(TestTimeout.LIMIT).untilAsserted(() -> assertThat(secure.requests("/txn"))
                                .extracting(Received::tlsProtocol)
                                .contains("TLSv1.3"));
                    });
        }
    }

    @Test
    void bundleOfOneClientAppliesToItsCalls() throws Exception {
        try (StubServer secure = secureServer()) {
            withBundle(calling(secure)).run(context -> {
                RestClient client = context.getBean(RestClient.Builder.class)
                        .apply(context.getBean(RestClientSsl.class).fromBundle("own"))
                        .build();

                inTransaction(context, () -> client.post()
                        .uri(secure.url() + "/take")
                        .retrieve()
                        .toBodilessEntity());
            });

            assertThat(secure.requests("/take")).singleElement().matches(Received::hasTransaction);
        }
    }

    @Test
    void requestOfAnInterceptorKeepsTheSettingsOfItsClient() {
        calling(stock).run(context -> {
            RestClient tokens = RestClient.builder()
                    .requestFactory(context.getBean(ClientHttpRequestFactory.class))
                    .build();
            RestClient client = context.getBean(RestClient.Builder.class)
                    .requestInterceptor((request, body, execution) -> {
                        tokens.get().uri(other.url() + "/moved").retrieve().toBodilessEntity();
                        return execution.execute(request, body);
                    })
                    .build();

            assertThat(inTransaction(context, () -> client.post()
                            .uri(stock.url() + "/moved")
                            .retrieve()
                            .toBodilessEntity()))
                    .hasMessageContaining("redirects");
        });

        assertThat(other.requests("/")).hasSize(2).noneMatch(Received::hasTransaction);
    }

    @Test
    void requestOfAFilterKeepsTheSettingsOfItsClient() throws Exception {
        try (StubServer provider = secureServer()) {
            withBundle(calling(stock)).run(context -> {
                WebClient tokens = context.getBean(WebClient.Builder.class)
                        .apply(context.getBean(WebClientSsl.class).fromBundle("own"))
                        .build();
                WebClient client = context.getBean(WebClient.Builder.class)
                        .filter((request, next) -> tokens.get()
                                .uri(provider.url() + "/moved")
                                .retrieve()
                                .toBodilessEntity()
                                .then(next.exchange(request)))
                        .build();

                inTransaction(context, () -> client.post()
                        .uri(stock.url() + "/take")
                        .retrieve()
                        .toBodilessEntity()
                        .block());
            });

            assertThat(provider.requests("/")).hasSize(2).noneMatch(Received::hasTransaction);
            assertThat(stock.requests("/take")).singleElement().matches(Received::hasTransaction);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "distlock.txn.http.targets.stock.order-timeout=5s, 90",
        "distlock.txn.http.targets.stock.read-timeout=30s, 30"
    })
    void feignKeepsItsReadTimeoutUnlessTheTargetHasOne(String property, int seconds) {
        List<Request.Options> used = new ArrayList<>();
        Feign.Builder builder = Feign.builder()
                .options(new Request.Options(Duration.ofSeconds(1), Duration.ofSeconds(90), true))
                .client((request, options) -> {
                    used.add(options);
                    return Response.builder()
                            .request(request)
                            .status(200)
                            .headers(Map.of())
                            .build();
                });

        calling(stock).withPropertyValues(property).run(context -> {
            builder.addCapability(FeignCapabilities.of(context.getBean(BranchCaller.class)));
            inTransaction(
                    context, ORDER.withTimeout(TestTimeout.NEVER), builder.target(Stock.class, stock.url())::take);
        });

        assertThat(used).extracting(Request.Options::readTimeoutMillis).containsExactly(seconds * 1000);
    }

    private static StubServer secureServer() throws Exception {
        JksSslStoreDetails store =
                JksSslStoreDetails.forLocation(keyStore.toUri().toString()).withPassword(Certificates.PASSWORD);
        return StubServer.secure(
                SslBundle.of(new JksSslStoreBundle(store, null), SslBundleKey.of(Certificates.PASSWORD))
                        .createSslContext());
    }

    private static ApplicationContextRunner withBundle(ApplicationContextRunner runner) {
        return runner.withPropertyValues(
                "spring.ssl.bundle.jks.own.truststore.location=" + keyStore.toUri(),
                "spring.ssl.bundle.jks.own.truststore.password=" + Certificates.PASSWORD,
                "spring.ssl.bundle.jks.own.options.enabled-protocols=TLSv1.2");
    }

    interface Stock {

        @RequestLine("POST /take")
        void take();
    }

    static class ProxiedBuilders {

        @Bean
        ClientHttpRequestFactoryBuilder<?> requestFactories(ProxySelector proxy) {
            return ClientHttpRequestFactoryBuilder.jdk().withHttpClientCustomizer(client -> client.proxy(proxy));
        }

        @Bean
        ClientHttpConnectorBuilder<?> connectors(ProxySelector proxy) {
            return ClientHttpConnectorBuilder.jdk().withHttpClientCustomizer(client -> client.proxy(proxy));
        }
    }

    static class ConcreteBuilders {

        @Bean
        JdkClientHttpRequestFactoryBuilder requestFactories() {
            return ClientHttpRequestFactoryBuilder.jdk();
        }

        @Bean
        JdkClientHttpConnectorBuilder connectors() {
            return ClientHttpConnectorBuilder.jdk();
        }
    }
}
