package io.distlock.txn.autoconfigure.idempotency;

import static io.distlock.txn.autoconfigure.idempotency.InvoiceApplication.ANONYMOUS;
import static io.distlock.txn.autoconfigure.idempotency.InvoiceApplication.NEW_THREAD;
import static io.distlock.txn.autoconfigure.idempotency.InvoiceApplication.post;
import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.IdempotencyProblem;
import io.distlock.txn.autoconfigure.idempotency.InvoiceApplication.Invoices;
import io.distlock.txn.autoconfigure.idempotency.InvoiceApplication.Response;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.scheduling.support.ScheduledMethodRunnable;
import reactor.core.publisher.Hooks;

@Tag("slow")
class ReactiveUsersTests {

    private static final String ANN = "ann@north";

    private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    private final ReactiveWebApplicationContextRunner runner = InvoiceApplication.on(url);

    /** As {@code spring.reactor.context-propagation=auto} does. */
    @BeforeEach
    void enablePropagation() {
        Hooks.enableAutomaticContextPropagation();
    }

    @AfterEach
    void disablePropagation() {
        Hooks.disableAutomaticContextPropagation();
    }

    @ParameterizedTest
    @ValueSource(strings = {"direct", "executor", "elastic", "functional", "after-future", "decorated", "principal"})
    void onlyTheSameUserGetsTheResult(String form) {
        runner.run(context -> {
            String path = "/%s/a".formatted(form);
            Response first = post(context, path, ANN);

            assertThat(first.status()).isEqualTo(200);
            assertThat(post(context, path, "bob@north").status()).isEqualTo(422);
            assertThat(post(context, path, "ann@south").status()).isEqualTo(422);
            assertThat(post(context, path, ANONYMOUS).status()).isEqualTo(422);
            assertThat(post(context, path, ANN)).isEqualTo(first);
        });
    }

    @Test
    void anonymousRequestIsRepeatedOnlyWithoutAUser() {
        runner.run(context -> {
            Response first = post(context, "/elastic/a", ANONYMOUS);

            assertThat(first.status()).isEqualTo(200);
            assertThat(post(context, "/elastic/a", ANN).status()).isEqualTo(422);
            assertThat(post(context, "/elastic/a", ANONYMOUS)).isEqualTo(first);
        });
    }

    @Test
    void threadWithoutTheContextOfItsRequestGetsNoStoredResult() {
        runner.run(context -> assertReplayIsRejected(() -> post(context, "/future/a", ANN)));
    }

    @Test
    void resultOfAnUnknownUserDoesNotReachAnAnonymousRequest() {
        runner.run(context -> {
            assertThat(post(context, "/future/a", ANN).status()).isEqualTo(200);

            assertThat(post(context, "/elastic/a", ANONYMOUS).body()).contains(IdempotencyProblem.UNKNOWN_USER.tag());
        });
        runner.run(
                restarted -> assertThat(post(restarted, "/future/a", ANONYMOUS).body())
                        .contains(IdempotencyProblem.UNKNOWN_USER.tag()));
    }

    @Test
    void acceptedReplayForAnUnknownUserDoesNotDependOnEarlierLogins() {
        runner.withPropertyValues("distlock.diagnostics.ignore=idempotency.unknown-user")
                .run(context -> {
                    Response first = post(context, "/future/a", ANONYMOUS);
                    assertThat(post(context, "/direct/b", ANN).status()).isEqualTo(200);

                    assertThat(post(context, "/future/a", ANONYMOUS)).isEqualTo(first);
                });
    }

    @Test
    void replayIsRejectedIfReactorDoesNotPropagateItsContext() {
        Hooks.disableAutomaticContextPropagation();

        runner.run(context -> assertReplayIsRejected(() -> post(context, "/elastic/a", ANN)));
    }

    @Test
    void applicationWithoutUsersMayUseAnyThread() {
        runner.run(context -> {
            Response first = post(context, "/future/a", ANONYMOUS);

            assertThat(first.status()).isEqualTo(200);
            assertThat(post(context, "/future/a", ANONYMOUS)).isEqualTo(first);
        });
    }

    @Test
    void jobsAndTestsRunWithoutAUser() {
        runner.run(context -> {
            Invoices invoices = context.getBean(Invoices.class);
            assertThat(post(context, "/direct/a", ANN).status()).isEqualTo(200);
            FutureTask<String> job = new FutureTask<>(() -> invoices.issue("b"));

            String result = invoices.issue("b");

            NEW_THREAD.execute(new ScheduledMethodRunnable(job, "run"));

            assertThat(job).succeedsWithin(TestTimeout.LIMIT).isEqualTo(result);
            assertThat(CompletableFuture.supplyAsync(() -> invoices.issueTo("c", null), NEW_THREAD))
                    .succeedsWithin(TestTimeout.LIMIT);
        });
    }

    private static void assertReplayIsRejected(Supplier<Response> request) {
        assertThat(request.get().status()).isEqualTo(200);

        assertThat(request.get().body()).contains(IdempotencyProblem.UNKNOWN_USER.tag());
    }
}
