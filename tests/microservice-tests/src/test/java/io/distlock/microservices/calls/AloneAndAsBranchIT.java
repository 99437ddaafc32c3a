package io.distlock.microservices.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distlock.diagnostics.Problem;
import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.diagnostics.catalog.JtaProblem;
import io.distlock.microservices.Cluster;
import io.distlock.txn.TransactionRolledBackException;
import java.util.Collections;
import java.util.regex.Pattern;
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
                "stock", StockService.class, "spring.jpa.open-in-view=true", "distlock.txn.xa.enabled=false");
    }

    @ParameterizedTest
    @ValueSource(strings = {"tcc", "tcc-jdbc", "tcc-jpa"})
    void sameEffectsWithoutXa(String handler, CapturedOutput output) {
        sendRequestsTo(tccOnly);

        assertSameEffects(handler, true, output);
        assertSameEffects(handler, false, output);
    }

    @Override
    Problem separateTransaction() {
        return CallProblem.SEPARATE_TRANSACTION;
    }

    @Override
    Problem ignoredIsolation() {
        return JtaProblem.ISOLATION_IGNORED;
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
        assertThat(output)
                .containsPattern(
                        "WARN.*: An incoming call.*" + Pattern.quote(JtaProblem.ENTITY_OUTSIDE_TRANSACTION.tag()));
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

        assertThat(output)
                .containsPattern("WARN.*Put the work for each route.*"
                        + Pattern.quote(CallProblem.ROUTE_WITHOUT_TRANSACTION.tag()));
    }

    @Test
    void nestedPropagationIsRejectedWithTheRemedy(CapturedOutput output) {
        String sku = item();

        assertThatThrownBy(() -> Cluster.inTransaction(order, () -> call("nested", sku)))
                .isInstanceOf(HttpServerErrorException.class);

        assertThat(output)
                .containsPattern("SequenceHandlers.nested .*Use REQUIRED.*"
                        + Pattern.quote(JtaProblem.NESTED_IN_INCOMING_CALL.tag()));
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
        assertThat(reportsThatCallsHoldThePool(output)).isEqualTo(!detachesBranches());
    }
}
