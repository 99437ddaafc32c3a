package io.distlock.microservices.transports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.microservices.Cluster;
import io.distlock.microservices.ForwardingService;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Order and stock share a database, and have no list of services. Order writes to the table that its call to stock then uses. */
class TargetsAloneIT {

    private static final TransactionOptions ORDER =
            TransactionOptions.of("order").withTimeout(TestTimeout.LIMIT);

    private static Cluster cluster;
    private static ConfigurableApplicationContext order;

    @BeforeAll
    static void start() {
        cluster = new Cluster();
        cluster.jdbc("shop").sql("CREATE TABLE calls (id VARCHAR(80))").update();
        String list = "distlock.txn.http.services=";
        String log = "distlock.txn.log.scope=shared";
        String database = "spring.datasource.url=" + cluster.url("shop");
        cluster.start("stock", ForwardingService.class, list, log, database);
        order = cluster.start(
                "order",
                ForwardingService.class,
                list,
                log,
                database,
                "callees=stock",
                "distlock.txn.http.targets.stock.url=http://stock");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void dependentCallIsRejected() {
        assertThatThrownBy(() -> replace("dependent", ORDER)).hasStackTraceContaining(CallProblem.DEPENDENT.tag());

        cluster.awaitNothingPrepared();
        assertThat(ForwardingService.ids(cluster, "shop")).doesNotContain("dependent");
    }

    @Test
    void callThatIsDeclaredIndependentCommits() throws Exception {
        replace("independent", ORDER.withIndependentCalls(true));

        cluster.awaitNothingPrepared();
        assertThat(ForwardingService.ids(cluster, "shop")).containsExactly("independent", "independent");
    }

    private static void replace(String id, TransactionOptions options) throws Exception {
        order.getBean(TransactionCoordinator.class).execute(options, Executors.callable(() -> {
            order.getBean(JdbcClient.class)
                    .sql("DELETE FROM calls WHERE id = ?")
                    .param(id)
                    .update();
            order.getBean(ForwardingService.Calls.class).record(id);
        }));
    }
}
