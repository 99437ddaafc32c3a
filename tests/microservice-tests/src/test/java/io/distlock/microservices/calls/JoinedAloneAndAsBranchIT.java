package io.distlock.microservices.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.diagnostics.Problem;
import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import io.distlock.microservices.Cluster;
import io.distlock.txn.TransactionRolledBackException;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.client.HttpStatusCodeException;

/** Runs the handlers on joined connections, with the application's own pools and transaction manager. */
class JoinedAloneAndAsBranchIT extends AloneAndAsBranchContract {

    @BeforeAll
    static void startWithJoinedConnections() {
        start("spring.config.name=joined");
    }

    @Override
    Problem separateTransaction() {
        return JoinedProblem.BLOCKED_BY_OWN_BRANCH;
    }

    @Override
    Problem ignoredIsolation() {
        return JoinedProblem.ISOLATION_IGNORED;
    }

    @ParameterizedTest
    @CsvSource({
        "nested, plain, 99",
        "without-transaction, routed, 99",
        "change-without-transaction, plain, 100",
        "change-without-transaction, open-in-view, 100",
        "take-then-overdraw, plain, 99",
        "overdraw-then-take, open-in-view, 99"
    })
    void whatJtaChangesStaysTheSame(String handler, String instance, int free) throws Exception {
        sendRequestsTo(Map.of("plain", working, "open-in-view", other, "routed", routed)
                .get(instance));
        String alone = item();
        String committed = item();
        String rolledBack = item();

        call(handler, alone);
        Cluster.inTransaction(order, () -> call(handler, committed));
        assertThatThrownBy(() -> Cluster.inTransaction(order, () -> {
                    call(handler, rolledBack);
                    throw new IllegalStateException("order failed");
                }))
                .hasMessage("order failed");

        cluster.awaitNothingPrepared();
        assertThat(free(committed)).isEqualTo(free(alone)).isEqualTo(free);
        assertThat(effects(committed)).isEqualTo(effects(alone));
        assertThat(free(rolledBack)).isEqualTo(100);
    }

    @Test
    void instanceUnderJtaRejectsACallThatDependsOnAJoinedOne() {
        String sku = item();
        try (ConfigurableApplicationContext jta = cluster.start(
                "stock", StockService.class, "spring.config.name=joined", "distlock.txn.xa.enabled=true")) {
            assertRejected("POST /read in service 'stock'.* POST /locked in service 'stock'", () -> {
                call("locked", sku);
                sendRequestsTo(jta);
                call("read", sku);
            });
        }

        assertThat(effects(sku)).isEmpty();
    }

    @Test
    void readsPrepareNothing() throws Exception {
        String sku = item();

        Cluster.inTransaction(order, () -> {
            Collections.nCopies(12, sku).forEach(same -> call("read", same));
            assertThat(cluster.database().preparedTransactions()).isZero();
        });

        assertThat(effects(sku)).hasSize(12);
    }

    @Test
    void handlerThatHidesItsOnlyRollbackIsRejected() {
        String sku = item();

        assertThatThrownBy(() -> Cluster.inTransaction(order, () -> call("overdraw", sku)))
                .hasMessageContaining(CallProblem.UNDONE_WORK.tag());
    }

    @Test
    void caughtNotFoundDoomsNothing() throws Exception {
        String sku = item();

        Cluster.inTransaction(order, () -> {
            assertThatThrownBy(() -> call("not-found", sku)).isInstanceOf(HttpStatusCodeException.class);
            call("jdbc", sku);
        });

        cluster.awaitNothingPrepared();
        assertThat(free(sku)).isEqualTo(99);
    }

    @Test
    void caughtFailureOfACallThatWroteDoomsTheTransaction() {
        String sku = item();

        assertThatThrownBy(() -> Cluster.inTransaction(order, () -> client.post()
                        .uri("/jdbc?sku={sku}&fail=true", sku)
                        .exchange((request, response) -> response.getStatusCode())))
                .isInstanceOf(TransactionRolledBackException.class);
    }

    @Test
    void lockAroundAutoCommittedStatementsLastsUntilTheOutcome() throws Exception {
        String sku = item();

        Cluster.inTransaction(order, () -> {
            call("locked-without-transaction", sku);
            assertThat(other.getBean(LockManager.class)
                            .tryAcquire(LockRequest.of("stock", sku).withWaitTime(Duration.ZERO)))
                    .isEmpty();
        });

        cluster.awaitNothingPrepared();
        assertThat(free(sku)).isEqualTo(98);
    }
}
