package io.distlock.txn.autoconfigure.http.client;

import static io.distlock.txn.autoconfigure.http.client.ClientApplication.ORDER;
import static io.distlock.txn.autoconfigure.http.client.ClientApplication.calling;
import static io.distlock.txn.autoconfigure.http.client.ClientApplication.inTransaction;
import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.txn.autoconfigure.http.client.StubServer.Received;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Hooks;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** A {@code WebClient} request that an operator builds on another thread joins the transaction that blocks on the chain. */
class ChainedRequestTests {

    @AutoClose
    private final StubServer stock = StubServer.plain();

    @AutoClose
    private final StubServer other = StubServer.plain();

    @AutoClose
    private final Warnings warnings = new Warnings();

    private final ApplicationContextRunner runner = calling(stock);

    /** The hook belongs to the JVM, so another test may have activated it. */
    @BeforeEach
    @AfterEach
    void removeHook() {
        Hooks.disableAutomaticContextPropagation();
    }

    @Test
    void requestBuiltAfterAResponseJoins() {
        run(client -> post(client, "/echo").flatMap(first -> post(client, "/second")));

        assertThat(stock.requests("/second")).singleElement().matches(Received::hasTransaction);
        assertThat(warnings.text()).doesNotContain(CallProblem.WEB_CLIENT_CONTEXT.tag());
    }

    @Test
    void requestBuiltAfterAFailureJoins() {
        run(client -> post(client, "/cut").onErrorResume(failure -> post(client, "/second")));

        assertThat(stock.requests("/second")).singleElement().matches(Received::hasTransaction);
    }

    @Test
    void requestBuiltAfterADelayJoins() {
        run(client -> Mono.delay(Duration.ofMillis(1)).flatMap(tick -> post(client, "/second")));

        assertThat(stock.requests("/second")).singleElement().matches(Received::hasTransaction);
    }

    @Test
    void requestToAnUnlistedAddressIsNotSent() {
        runner.run(context -> {
            WebClient client = context.getBean(WebClient.Builder.class).build();
            Mono<?> chain = Mono.delay(Duration.ofMillis(1))
                    .flatMap(tick -> client.post().uri(other.url()).retrieve().toBodilessEntity());

            assertThat(inTransaction(context, chain::block)).hasMessageContaining(CallProblem.UNLISTED_ADDRESS.tag());
        });

        assertThat(other.requests("/")).isEmpty();
    }

    @Test
    void backgroundChainStaysOutside() {
        run(client -> {
            CompletableFuture<Boolean> done = new CompletableFuture<>();
            Mono.defer(() -> post(client, "/second"))
                    .subscribeOn(Schedulers.boundedElastic())
                    .doFinally(signal -> done.complete(true))
                    .subscribe();
            return Mono.fromFuture(done);
        });

        assertThat(stock.requests("/second")).singleElement().matches(request -> !request.hasTransaction());
    }

    @Test
    void anotherSubscriberOfACachedResponseStaysOutside() {
        run(client -> {
            Mono<String> shared = post(client, "/echo").cache();
            CompletableFuture<?> another = shared.publishOn(Schedulers.boundedElastic())
                    .flatMap(first -> post(client, "/second"))
                    .toFuture();
            return shared.then(Mono.fromFuture(another));
        });

        assertThat(stock.requests("/second")).singleElement().matches(request -> !request.hasTransaction());
    }

    @Test
    void applicationThatTurnsTheHookOffIsWarned() {
        runner.withPropertyValues("spring.reactor.context-propagation=limited")
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(warnings.text()).contains(CallProblem.WEB_CLIENT_CONTEXT.tag());
    }

    /** Subscribes on another thread, because a very fast response could otherwise be delivered on that of the transaction. */
    private void run(Function<WebClient, Mono<?>> calls) {
        runner.run(context -> {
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
