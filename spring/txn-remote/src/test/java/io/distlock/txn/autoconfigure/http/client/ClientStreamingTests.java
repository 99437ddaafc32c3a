package io.distlock.txn.autoconfigure.http.client;

import static io.distlock.txn.autoconfigure.http.client.ClientApplication.calling;
import static io.distlock.txn.autoconfigure.http.client.ClientApplication.inTransaction;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.txn.autoconfigure.http.client.StubServer.Received;
import io.distlock.txn.remote.RemoteHeaders;
import java.io.ByteArrayInputStream;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.restclient.RestTemplateBuilder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.core.io.InputStreamResource;
import org.springframework.core.io.Resource;
import org.springframework.http.RequestEntity;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;

/** Requests that are not branches are sent as they are without the library. */
@Tag("slow")
@SuppressWarnings("removal") // RestTemplate
class ClientStreamingTests {

    @AutoClose
    private final StubServer stock = StubServer.plain();

    @AutoClose
    private final StubServer storage = StubServer.plain();

    private final ApplicationContextRunner runner = calling(stock)
            .withBean(RestClient.class, RestClient::create)
            .withBean("template", RestTemplate.class, () -> new RestTemplate())
            .withBean("changed", RestTemplate.class, () -> new RestTemplate());

    @ParameterizedTest
    @EnumSource
    void onlyBranchesAreBuffered(Setup setup) {
        runner.withPropertyValues(
                        "distlock.txn.independent-services=storage",
                        "distlock.txn.http.targets.storage.url=" + storage.url())
                .run(context -> {
                    Consumer<String> upload = setup.uploader(context);

                    upload.accept(stock.url() + "/outside");
                    inTransaction(context, () -> {
                        upload.accept(storage.url() + "/inside");
                        upload.accept(stock.url() + "/inside");
                    });
                });

        assertThat(stock.requests("/outside"))
                .singleElement()
                .matches(request -> request.isStreamed() && !request.hasTransaction());
        assertThat(storage.requests("/inside"))
                .singleElement()
                .matches(request -> request.isStreamed() && !request.hasTransaction());
        assertThat(stock.requests("/inside")).singleElement().matches(Received::hasTransaction);
    }

    @Test
    void templateStreamsAgainAfterItsRequestFactoryWasReplaced() {
        runner.run(context -> {
            RestTemplate template = context.getBean("changed", RestTemplate.class);
            template.setRequestFactory(new JdkClientHttpRequestFactory());

            uploader(template).accept(storage.url() + "/first");
            uploader(template).accept(storage.url() + "/second");
        });

        assertThat(storage.requests("/second")).singleElement().matches(Received::isStreamed);
    }

    @Test
    void bufferingThatTheApplicationAsksForStays() {
        runner.run(context -> {
            RestTemplate template = context.getBean("changed", RestTemplate.class);
            template.setBufferingPredicate((uri, method) -> true);

            uploader(template).accept(storage.url());
            uploader(context.getBean(RestClient.Builder.class)
                            .bufferContent((uri, method) -> true)
                            .build())
                    .accept(storage.url());
        });

        assertThat(storage.requests("/")).hasSize(2).noneMatch(Received::isStreamed);
    }

    @Test
    void laterInterceptorOfASharedBuilderDoesNotReachAnEarlierClient() {
        runner.run(context -> {
            RestClient.Builder shared = context.getBean(RestClient.Builder.class);
            RestClient earlier = shared.build();
            shared.requestInterceptor((request, body, execution) -> {
                request.getHeaders().setBearerAuth("for another service");
                return execution.execute(request, body);
            });

            uploader(earlier).accept(storage.url());
        });

        assertThat(storage.requests("/")).singleElement().matches(request -> !request.headers()
                .containsKey("Authorization"));
    }

    @ParameterizedTest
    @EnumSource
    void requiredTransactionIsStillEnforced(Setup setup) {
        runner.withPropertyValues("distlock.txn.http.targets.stock.require-transaction=true")
                .run(context -> assertThatThrownBy(() -> setup.uploader(context).accept(stock.url()))
                        .hasMessageContaining(CallProblem.TRANSACTION_REQUIRED.tag()));
    }

    private static Consumer<String> uploader(RestClient client) {
        return url -> client.post()
                .uri(url)
                .header(RemoteHeaders.CONTEXT, "copied")
                .body(file())
                .retrieve()
                .toBodilessEntity();
    }

    private static Consumer<String> uploader(RestTemplate template) {
        return url -> template.exchange(
                RequestEntity.post(url).header(RemoteHeaders.CONTEXT, "copied").body(file()), Void.class);
    }

    private static Resource file() {
        return new InputStreamResource(new ByteArrayInputStream(new byte[100]));
    }

    enum Setup {
        REST_CLIENT_BUILDER,
        REST_CLIENT_WITH_OWN_FACTORY,
        REST_CLIENT_BEAN,
        REST_TEMPLATE_BUILDER,
        REST_TEMPLATE_BEAN;

        Consumer<String> uploader(ApplicationContext context) {
            RestClient.Builder builder = context.getBean(RestClient.Builder.class);
            return switch (this) {
                case REST_CLIENT_BUILDER -> ClientStreamingTests.uploader(builder.build());
                case REST_CLIENT_WITH_OWN_FACTORY ->
                    ClientStreamingTests.uploader(builder.build()
                            .mutate()
                            .requestFactory(new JdkClientHttpRequestFactory())
                            .build());
                case REST_CLIENT_BEAN -> ClientStreamingTests.uploader(context.getBean(RestClient.class));
                case REST_TEMPLATE_BUILDER ->
                    ClientStreamingTests.uploader(
                            context.getBean(RestTemplateBuilder.class).build());
                case REST_TEMPLATE_BEAN ->
                    ClientStreamingTests.uploader(context.getBean("template", RestTemplate.class));
            };
        }
    }
}
