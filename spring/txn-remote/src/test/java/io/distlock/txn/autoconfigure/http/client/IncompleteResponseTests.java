package io.distlock.txn.autoconfigure.http.client;

import static io.distlock.txn.autoconfigure.http.client.ClientApplication.ORDER;
import static io.distlock.txn.autoconfigure.http.client.ClientApplication.calling;
import static io.distlock.txn.autoconfigure.http.client.ClientApplication.inTransaction;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;

import feign.Feign;
import feign.RequestLine;
import feign.Response;
import io.distlock.txn.autoconfigure.http.BranchCaller;
import io.distlock.txn.autoconfigure.http.client.ClientApplication.Client;
import io.distlock.txn.autoconfigure.http.feign.FeignCapabilities;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.BeanUtils;
import org.springframework.context.ApplicationContext;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.mock.http.client.MockClientHttpResponse;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

/** A call whose body fails counts as unanswered whatever its headers say, so a retry cannot commit both attempts. */
@Tag("slow")
class IncompleteResponseTests {

    private static final String UNANSWERED = "Service 'stock' did not respond";

    @AutoClose
    private final StubServer stock = StubServer.plain();

    @ParameterizedTest
    @EnumSource
    void callIsUnansweredIfItsBodyFails(Client client) {
        calling(stock).run(context -> assertUnanswered(context, client.post(context, stock.url() + "/cut")));
    }

    @ParameterizedTest
    @ValueSource(classes = {SimpleClientHttpRequestFactory.class, JdkClientHttpRequestFactory.class})
    void callThroughTheApplicationsOwnFactoryIsUnansweredIfItsBodyIsCut(Class<ClientHttpRequestFactory> factory) {
        calling(stock).run(context -> {
            RestClient client = context.getBean(RestClient.Builder.class)
                    .requestFactory(BeanUtils.instantiateClass(factory))
                    .build();

            assertUnanswered(
                    context,
                    () -> client.post().uri(stock.url() + "/cut").retrieve().toBodilessEntity());
        });
    }

    @Test
    void interceptorMayShortenTheBodyAndKeepTheHeaders() {
        calling(stock).run(context -> {
            RestClient client = context.getBean(RestClient.Builder.class)
                    .requestInterceptor((request, body, execution) -> {
                        MockClientHttpResponse unwrapped = new MockClientHttpResponse(new byte[] {'b'}, 200);
                        try (ClientHttpResponse received = execution.execute(request, body)) {
                            unwrapped
                                    .getHeaders()
                                    .setContentLength(received.getHeaders().getContentLength());
                        }
                        return unwrapped;
                    })
                    .build();
            List<String> bodies = new ArrayList<>();

            var unused = inTransaction(
                    context,
                    () -> bodies.add(client.post()
                            .uri(stock.url() + "/echo")
                            .body("book")
                            .retrieve()
                            .body(String.class)));

            assertThat(bodies).containsExactly("b");
        });
    }

    @Test
    void webClientCallFailsAlthoughTheApplicationIgnoresTheBody() {
        calling(stock).run(context -> {
            WebClient client = context.getBean(WebClient.Builder.class).build();

            assertUnanswered(context, () -> client.post()
                    .uri(stock.url() + "/cut")
                    .exchangeToMono(response -> Mono.just(response.statusCode()))
                    .block());
        });
    }

    @Test
    @Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void bodyFromTheApplicationsOwnConnectorEndsAtTheDeadline() {
        calling(stock).run(context -> {
            WebClient client = context.getBean(WebClient.Builder.class)
                    .clientConnector(new JdkClientHttpConnector())
                    .build();

            assertThat(inTransaction(context, ORDER.withTimeout(Duration.ofSeconds(1)), () -> client.post()
                            .uri(stock.url() + "/endless")
                            .retrieve()
                            .toBodilessEntity()
                            .block()))
                    .isNotNull();
        });
    }

    @Test
    void feignCallFailsIfItsBodyIsCutAlthoughTheMethodIgnoresIt() {
        calling(stock).run(context -> assertUnanswered(context, feign(context, Feign.builder())::cut));

        assertThat(stock.requests("/cut")).hasSize(1);
    }

    @Test
    void feignCallIsUnansweredIfItsBodyFails() {
        calling(stock)
                .withPropertyValues("distlock.txn.http.targets.stock.read-timeout=200ms")
                .run(context -> assertUnanswered(context, feign(context, Feign.builder())::endless));
    }

    @Test
    @Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void feignCallWhoseBodyKeepsArrivingEndsAtTheDeadline() {
        Feign.Builder dripping = Feign.builder().client((request, options) -> Response.builder()
                .request(request)
                .status(200)
                .headers(Map.of())
                .body(new Drip(), null)
                .build());

        calling(stock).run(context -> {
            Stock client = feign(context, dripping);

            assertThat(inTransaction(context, ORDER.withTimeout(Duration.ofMillis(500)), client::endless))
                    .isNotNull();
        });
    }

    private static void assertUnanswered(ApplicationContext context, Runnable call) {
        Throwable outcome =
                inTransaction(context, () -> assertThatRuntimeException().isThrownBy(call::run));

        assertThat(outcome).hasStackTraceContaining(UNANSWERED);
    }

    private Stock feign(ApplicationContext context, Feign.Builder builder) {
        return builder.addCapability(FeignCapabilities.of(context.getBean(BranchCaller.class)))
                .target(Stock.class, stock.url());
    }

    interface Stock {

        @RequestLine("POST /endless")
        String endless();

        @RequestLine("POST /cut")
        void cut();
    }

    /** A body without an end. */
    private static final class Drip extends InputStream {

        @Override
        public int read() {
            return 'a';
        }

        @Override
        public int read(byte[] buffer, int offset, int length) {
            LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
            buffer[offset] = (byte) read();
            return 1;
        }
    }
}
