package io.distlock.microservices;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distlock.txn.TransactionRolledBackException;
import java.util.Collections;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.client.HttpServerErrorException;

/** Runs the handlers under JTA, which cannot treat all of them as it does when they are called alone. */
class AloneAndAsBranchIT extends AloneAndAsBranchContract {

    private static ConfigurableApplicationContext tccOnly;

    @BeforeAll
    static void startWithJta() {
        start();
        tccOnly = cluster.start(
                "stock",
                StockService.class,
                "spring.jpa.open-in-view=true",
                "distlock.strict=true",
                "distlock.txn.xa.enabled=false");
    }

    @ParameterizedTest
    @ValueSource(strings = {"tcc", "tcc-jdbc", "tcc-jpa"})
    void sameEffectsWithoutXa(String handler, CapturedOutput output) {
        sendRequestsTo(tccOnly);

        assertSameEffects(handler, true, output);
        assertSameEffects(handler, false, output);
    }

    @Test
    void entityChangeOutsideAMethodIsReported(CapturedOutput output) throws Exception {
        String sku = item();
        Runnable request = () -> call("change-without-transaction", sku);

        assertThatThrownBy(() -> Cluster.inTransaction(order, request)).hasMessageContaining("rolled back");
        sendRequestsTo(other);
        Cluster.inTransaction(order, request);

        cluster.awaitNothingPrepared();
        assertThat(free(sku)).isEqualTo(99);
        assertThat(output).containsPattern("WARN.*: An incoming call changed a JPA entity outside");
    }

    @Test
    void explicitRemovalOutsideAMethodIsNotDropped() throws Exception {
        sendRequestsTo(other);
        String sku = item();

        Cluster.inTransaction(order, () -> call("read-then-remove", sku));

        cluster.awaitNothingPrepared();
        assertThat(cluster.jdbc("stock")
                        .sql("SELECT sku FROM item")
                        .query(String.class)
                        .list())
                .doesNotContain(sku);
    }

    @Test
    void routerOutsideAMethodIsReported(CapturedOutput output) throws Exception {
        sendRequestsTo(routed);
        String sku = item();

        Cluster.inTransaction(order, () -> call("without-transaction", sku));

        assertThat(output).containsPattern("WARN.*used the routing DataSource.*Put the work for each route");
    }

    @Test
    void nestedPropagationIsRejectedWithTheRemedy(CapturedOutput output) {
        String sku = item();

        assertThatThrownBy(() -> Cluster.inTransaction(order, () -> call("nested", sku)))
                .isInstanceOf(HttpServerErrorException.class);

        assertThat(output).containsPattern("SequenceHandlers.nested declares propagation NESTED.*Use REQUIRED");
    }

    @Test
    void constraintViolationIsThrownByTheMethod() {
        String sku = item();

        assertThatThrownBy(() -> Cluster.inTransaction(order, () -> call("overdraw", sku)))
                .isInstanceOf(TransactionRolledBackException.class);

        assertThat(effects(sku)).containsExactly("true");
    }

    @Test
    void readOnlyCallsFitInAPoolOfTenOrFailWithTheCause(CapturedOutput output) {
        String sku = item();

        Throwable failure = catchThrowable(() ->
                Cluster.inTransaction(order, () -> Collections.nCopies(12, sku).forEach(same -> call("read", same))));

        assertThat(failure == null).as("%s", failure).isEqualTo(detachesBranches());
        assertThat(effects(sku)).hasSize(detachesBranches() ? 12 : 10);
        assertThat(output.getAll().contains("hold all 10 connections")).isEqualTo(!detachesBranches());
    }
}
