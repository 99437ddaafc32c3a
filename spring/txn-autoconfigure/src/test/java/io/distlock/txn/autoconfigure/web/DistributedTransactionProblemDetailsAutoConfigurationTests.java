package io.distlock.txn.autoconfigure.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.DecisionLogException;
import io.distlock.txn.HeuristicOutcomeException;
import io.distlock.txn.Outcome;
import io.distlock.txn.TransactionId;
import io.distlock.txn.TransactionRolledBackException;
import io.distlock.txn.autoconfigure.manager.TransactionInDoubtException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.webflux.autoconfigure.WebFluxAutoConfiguration;
import org.springframework.boot.webmvc.autoconfigure.DispatcherServletAutoConfiguration;
import org.springframework.boot.webmvc.autoconfigure.WebMvcAutoConfiguration;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.test.web.reactive.server.WebTestClient;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.HeuristicCompletionException;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/** With the exceptions that methods with {@link io.distlock.txn.DistributedTransaction} throw. */
@Tag("slow")
class DistributedTransactionProblemDetailsAutoConfigurationTests {

    private static final String SECRET = "branch billing-db of order-4711";
    private static final TransactionId ID = TransactionId.parse("0123456789abcdef-0123456789abcdef-1");

    private final WebApplicationContextRunner servlet = new WebApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    DispatcherServletAutoConfiguration.class,
                    WebMvcAutoConfiguration.class,
                    DistributedTransactionProblemDetailsAutoConfiguration.class))
            .withUserConfiguration(Shop.class)
            .withPropertyValues("spring.mvc.problemdetails.enabled=true");

    @ParameterizedTest
    @CsvSource({"rolled-back, 409,", "not-begun, 503, 5", "in-doubt, 500,", "mixed, 500,"})
    void exceptionsHaveAStatusAndTellNothingElse(String what, int status, String retryAfter) {
        servlet.run(context -> assertThat(
                        MockMvcTester.from(context).get().uri("/" + what).exchange())
                .hasStatus(status)
                .hasContentType(MediaType.APPLICATION_PROBLEM_JSON)
                .satisfies(result -> {
                    assertThat(result.getResponse().getHeader("Retry-After")).isEqualTo(retryAfter);
                    assertThat(result.getResponse().getContentAsString())
                            .contains("\"detail\"")
                            .doesNotContain("billing", "4711");
                }));
    }

    @Test
    void exceptionsHaveAStatusInWebFluxToo() {
        new ReactiveWebApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        WebFluxAutoConfiguration.class, DistributedTransactionProblemDetailsAutoConfiguration.class))
                .withUserConfiguration(Shop.class)
                .withPropertyValues("spring.webflux.problemdetails.enabled=true")
                .run(context -> WebTestClient.bindToApplicationContext(context)
                        .build()
                        .get()
                        .uri("/rolled-back")
                        .exchange()
                        .expectStatus()
                        .isEqualTo(HttpStatus.CONFLICT));
    }

    @Test
    void localTransactionsStayWhatTheyWere() {
        servlet.run(context -> assertThat(MockMvcTester.from(context).get().uri("/local"))
                .hasFailed()
                .failure()
                .hasRootCauseInstanceOf(UnexpectedRollbackException.class));
    }

    @Test
    void nothingChangesWithoutProblemDetails() {
        servlet.withPropertyValues("spring.mvc.problemdetails.enabled=false")
                .run(context -> assertThat(context).doesNotHaveBean(TransactionExceptionHandler.class));
    }

    @RestController
    static class Shop {

        @GetMapping("/{what}")
        String order(@PathVariable("what") String what) {
            throw switch (what) {
                case "rolled-back" ->
                    new UnexpectedRollbackException(SECRET, new TransactionRolledBackException(SECRET));
                case "not-begun" -> new CannotCreateTransactionException(SECRET, new DecisionLogException(SECRET));
                case "in-doubt" -> new TransactionInDoubtException(ID, SECRET, new DecisionLogException(SECRET));
                case "mixed" ->
                    new HeuristicCompletionException(
                            HeuristicCompletionException.STATE_MIXED,
                            new HeuristicOutcomeException(new Outcome.Mixed(ID, true, List.of()), SECRET));
                default -> new UnexpectedRollbackException(SECRET);
            };
        }
    }
}
