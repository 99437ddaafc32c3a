package io.distlock.txn.autoconfigure.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import io.distlock.txn.Completion;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionId;
import io.distlock.txn.TransactionOptions;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.MediaType;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.client.RestClient;

/** An operator works on a branch in a called service, while the decision is in the initiator's own log. */
@ExtendWith(OutputCaptureExtension.class)
class ForeignBranchEndpointIT {

    private static Services services;
    private static Pod stock;

    @BeforeAll
    static void start() throws Exception {
        services = new Services("shop", "stock");
        String[] properties = {
            "distlock.txn.log.type=jdbc",
            "distlock.txn.log.scope=service",
            "distlock.txn.completion-timeout=100ms",
            "logging.level.io.distlock.txn.autoconfigure.endpoint=warn",
            "management.endpoints.web.exposure.include=transactions",
            "management.endpoint.transactions.access=unrestricted"
        };
        services.start("stock", WebApplicationType.SERVLET, properties);
        services.start("shop", WebApplicationType.SERVLET, properties);
        stock = services.pod("stock");
    }

    @AfterEach
    void heal() {
        services.reset();
    }

    @AfterAll
    static void stop() {
        services.close();
    }

    @Test
    void stuckConfirmIsSettledOnlyWithTheInitiatorsDecision() throws Exception {
        JdbcTemplate jdbc = stock.bean(JdbcTemplate.class);
        jdbc.execute("ALTER TABLE entry ADD CONSTRAINT never_sold CHECK (name <> 'unsold' OR state <> 'booked')");
        TransactionId id = services.transact(options().withCompletion(Completion.ASYNC), () -> {
            services.pod("shop").bean(CallClients.class).work("stock", "unsold");
            return services.coordinator().current().orElseThrow().id();
        });

        await().atMost(TestTimeout.LIMIT)
                .untilAsserted(() -> assertThat(show(id)).contains("NEVER_SOLD", "settleable", "\"commit\""));
        assertThat(order(id, "ABORT", false)).contains("commit-stands");
        assertThat(order(id, "COMMIT", false)).contains("\"settled\"");

        jdbc.execute("ALTER TABLE entry DROP CONSTRAINT never_sold");
        assertThat(stock.states("unsold")).containsExactly("tried");
    }

    @Test
    void undecidedTransactionIsAbortedInTheInitiatorsLog() {
        TransactionId id = leaveUndecided("blocking");

        assertThat(post(id.toString(), Map.of("outcome", "ABORT", "reason", "blocks others")))
                .contains("abort-recorded");

        await().atMost(TestTimeout.LIMIT).until(() -> stock.states("blocking").isEmpty());
    }

    @ParameterizedTest
    @CsvSource({"COMMIT, booked", "ABORT, ''"})
    void branchOfALostLogIsCompletedOnlyOnExplicitRequest(String outcome, String state, CapturedOutput log) {
        String entry = "lost-" + outcome;
        TransactionId id = leaveUndecided(entry);
        assertThat(order(id, outcome, true)).contains("log-available");

        services.address("shop").way = (gateway, request, isOrder) -> null;

        assertThat(show(id)).contains("in-doubt", "ledger.book");
        assertThat(order(id, outcome, false)).contains("\"unknown\"");
        assertThat(stock.states(entry)).containsExactly("tried");
        assertThat(order(id, outcome, true)).contains("completed-without-log");
        assertThat(String.join("", stock.states(entry))).isEqualTo(state);
        assertThat(order(id, outcome, true)).contains("not-open");
        assertThat(log).contains("to %s by anonymous: completed-without-log; reason: incident".formatted(outcome));
    }

    private static TransactionId leaveUndecided(String entry) {
        Transaction transaction = services.coordinator().begin(options());
        try (TransactionCoordinator.Scope unused = services.coordinator().bind(transaction)) {
            services.pod("shop").bean(CallClients.class).work("stock", entry);
        }
        return transaction.id();
    }

    private static TransactionOptions options() {
        return TransactionOptions.of("order").withTimeout(TestTimeout.NEVER);
    }

    private static String show(TransactionId id) {
        return endpoint().get().uri("/" + id).retrieve().requiredBody(String.class);
    }

    private static String order(TransactionId id, String outcome, boolean logLost) {
        String branch = stock.bean(JdbcTemplate.class)
                .queryForObject(
                        "SELECT branch FROM distlock_txn_branch WHERE transaction_id = ?", String.class, id.toString());
        return post(
                id + "/" + branch,
                Map.of("participant", "ledger.book", "outcome", outcome, "reason", "incident", "logLost", logLost));
    }

    private static String post(String path, Map<String, Object> body) {
        return endpoint()
                .post()
                .uri("/" + path)
                .contentType(MediaType.APPLICATION_JSON)
                .body(body)
                .retrieve()
                .onStatus(HttpStatusCode::isError, (request, response) -> {})
                .requiredBody(String.class);
    }

    private static RestClient endpoint() {
        return RestClient.create("http://localhost:%d/actuator/transactions".formatted(stock.port()));
    }
}
