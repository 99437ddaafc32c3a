package io.distlock.txn.autoconfigure.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.TestTimeout;
import io.distlock.txn.Completion;
import io.distlock.txn.TransactionId;
import io.distlock.txn.TransactionOptions;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.http.MediaType;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.client.RestClient;

/** An operator settles a branch in a called service while its coordinator keeps retrying. */
class SettledBranchIT {

    @Test
    void settlingInTheCalledServiceCollectsTheDecision() throws Exception {
        try (Services services = new Services("shop", "stock")) {
            services.start(
                    "stock",
                    WebApplicationType.SERVLET,
                    "management.endpoints.web.exposure.include=transactions",
                    "management.endpoint.transactions.access=unrestricted");
            services.start("shop", WebApplicationType.SERVLET);
            Pod stock = services.pod("stock");
            JdbcTemplate jdbc = stock.bean(JdbcTemplate.class);
            jdbc.execute("ALTER TABLE entry ADD CONSTRAINT never_booked CHECK (name <> 'stuck' OR state <> 'booked')");
            TransactionId id = services.transact(
                    TransactionOptions.of("order")
                            .withTimeout(TestTimeout.LIMIT)
                            .withCompletion(Completion.ASYNC),
                    () -> {
                        services.pod("shop").bean(CallClients.class).work("stock", "stuck");
                        return services.coordinator().current().orElseThrow().id();
                    });
            RestClient endpoint =
                    RestClient.create("http://localhost:%d/actuator/transactions/%s".formatted(stock.port(), id));
            Awaitility.await().atMost(TestTimeout.LIMIT).untilAsserted(() -> assertThat(
                            endpoint.get().retrieve().body(String.class))
                    .contains("NEVER_BOOKED", "settleable", "argumentsNote"));
            String branch = jdbc.queryForObject(
                    "SELECT branch FROM distlock_txn_branch WHERE transaction_id = ?", String.class, id.toString());
            assertThat(services.decisions.read(id)).isPresent();

            endpoint.post()
                    .uri("/{branch}", branch)
                    .contentType(MediaType.APPLICATION_JSON)
                    .body(Map.of("participant", "ledger.book", "outcome", "COMMIT", "reason", "booked manually"))
                    .retrieve()
                    .toBodilessEntity();
            jdbc.execute("ALTER TABLE entry DROP CONSTRAINT never_booked");

            Awaitility.await()
                    .atMost(TestTimeout.LIMIT)
                    .until(() -> services.decisions.read(id).isEmpty());
            assertThat(stock.states("stuck")).containsExactly("tried");
        }
    }
}
