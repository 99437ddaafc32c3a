package io.distlock.txn.autoconfigure.http.client;

import static io.distlock.txn.autoconfigure.http.client.ClientApplication.ORDER;
import static io.distlock.txn.autoconfigure.http.client.ClientApplication.calling;
import static io.distlock.txn.autoconfigure.http.client.ClientApplication.inTransaction;
import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.txn.autoconfigure.http.client.StubServer.Received;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** A {@code WebClient} request that an operator builds runs on another thread, outside the transaction. */
class ChainedRequestTests {

    private static final String WARNING = CallProblem.CHAINED_REQUEST.tag();

    @AutoClose
    private final StubServer stock = StubServer.plain();

    @AutoClose
    private final Warnings warnings = new Warnings();

    @Test
    void requestBuiltAfterAResponseIsReported() {
        run(client -> post(client, "/echo").flatMap(first -> post(client, "/second")));

        assertThat(stock.requests("/second")).singleElement().matches(request -> !request.hasTransaction());
        assertThat(warnings.text()).contains(WARNING, "Transaction 'order' calls service 'stock'");
    }

    @Test
    void requestBuiltAfterAFailureIsReported() {
        run(client -> post(client, "/cut").onErrorResume(failure -> post(client, "/second")));

        assertThat(warnings.text()).contains(WARNING, "Transaction 'order' calls service 'stock'");
    }

    @Test
    void requestBuiltBeforeTheOperatorJoins() {
        run(client -> post(client, "/echo").then(post(client, "/second")));

        assertThat(stock.requests("/second")).singleElement().matches(Received::hasTransaction);
        assertThat(warnings.text()).doesNotContain(WARNING);
    }

    /** Subscribes on another thread, because a very fast response could otherwise be delivered on that of the transaction. */
    private void run(Function<WebClient, Mono<?>> calls) {
        calling(stock).run(context -> {
            WebClient client = context.getBean(WebClient.Builder.class).build();

            var unused = inTransaction(context, ORDER.withRollbackOnBranchFailure(false), () -> calls.apply(client)
                    .subscribeOn(Schedulers.boundedElastic())
                    .block());
        });
    }

    private Mono<String> post(WebClient client, String path) {
        return client.post()
                .uri(stock.url() + path)
                .bodyValue("book")
                .retrieve()
                .bodyToMono(String.class);
    }
}
