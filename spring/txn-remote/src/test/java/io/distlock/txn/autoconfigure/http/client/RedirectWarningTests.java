package io.distlock.txn.autoconfigure.http.client;

import static io.distlock.txn.autoconfigure.http.client.ClientApplication.calling;
import static io.distlock.txn.autoconfigure.http.client.ClientApplication.inTransaction;
import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.Problem;
import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.txn.autoconfigure.http.client.ClientApplication.Client;
import java.net.http.HttpClient;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.http.client.ClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.JdkClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.autoconfigure.ClientHttpRequestFactoryBuilderCustomizer;
import org.springframework.boot.http.client.reactive.ClientHttpConnectorBuilder;
import org.springframework.boot.http.client.reactive.JdkClientHttpConnectorBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.reactive.JdkClientHttpConnector;

/** A builder bean either cannot make calls follow redirects, or causes a warning. */
class RedirectWarningTests {

    @AutoClose
    private final StubServer stock = StubServer.plain();

    @AutoClose
    private final Warnings warnings = new Warnings();

    static Stream<Arguments> builders() {
        return Stream.of(
                Arguments.of(PrimaryBuilders.class, CallProblem.BUILDER_TYPE),
                Arguments.of(SeveralBuilders.class, CallProblem.BUILDER_TYPE),
                Arguments.of(LambdaBuilders.class, CallProblem.REDIRECTS));
    }

    @ParameterizedTest
    @MethodSource("builders")
    void builderThatMayFollowRedirectsIsReported(Class<?> builders, Problem problem) {
        call(builders, "/take");

        assertThat(warnings.text())
                .contains(problem.tag())
                .containsOnlyOnce("bean 'requestFactories'")
                .containsOnlyOnce("bean 'connectors'");
    }

    @Test
    void customizerOfTheJdkClientCannotEnableRedirects() {
        call(RedirectingBuilders.class, "/moved");

        assertThat(stock.requests("/moved")).hasSize(2);
        assertThat(stock.requests("/elsewhere")).isEmpty();
        assertThat(warnings.text())
                .doesNotContain(
                        CallProblem.BUILDER_TYPE.tag(),
                        CallProblem.REDIRECTS.tag(),
                        CallProblem.SETTINGS_REJECTED.tag());
    }

    private void call(Class<?> builders, String path) {
        calling(stock).withUserConfiguration(builders).run(context -> {
            for (Client client : Client.values()) {
                inTransaction(context, client.post(context, stock.url() + path));
            }
        });
    }

    static class PrimaryBuilders {

        @Bean
        @Primary
        JdkClientHttpRequestFactoryBuilder requestFactories() {
            return ClientHttpRequestFactoryBuilder.jdk();
        }

        @Bean
        @Primary
        JdkClientHttpConnectorBuilder connectors() {
            return ClientHttpConnectorBuilder.jdk();
        }
    }

    static class SeveralBuilders extends PrimaryBuilders {

        @Bean
        JdkClientHttpRequestFactoryBuilder otherRequestFactories() {
            return ClientHttpRequestFactoryBuilder.jdk();
        }

        @Bean
        JdkClientHttpConnectorBuilder otherConnectors() {
            return ClientHttpConnectorBuilder.jdk();
        }
    }

    static class LambdaBuilders {

        @Bean
        ClientHttpRequestFactoryBuilder<?> requestFactories() {
            return settings -> new JdkClientHttpRequestFactory();
        }

        @Bean
        ClientHttpConnectorBuilder<?> connectors() {
            return settings -> new JdkClientHttpConnector();
        }
    }

    static class RedirectingBuilders {

        @Bean
        ClientHttpRequestFactoryBuilderCustomizer<JdkClientHttpRequestFactoryBuilder> redirects() {
            return jdk -> jdk.withHttpClientCustomizer(client -> client.followRedirects(HttpClient.Redirect.ALWAYS));
        }

        @Bean
        JdkClientHttpConnectorBuilder connectors() {
            return ClientHttpConnectorBuilder.jdk()
                    .withHttpClientCustomizer(client -> client.followRedirects(HttpClient.Redirect.ALWAYS));
        }
    }
}
