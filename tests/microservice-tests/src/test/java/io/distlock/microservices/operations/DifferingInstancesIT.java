package io.distlock.microservices.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.microservices.Cluster;
import io.distlock.microservices.ServiceMode;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionId;
import io.distlock.txn.autoconfigure.TransactionEngines;
import io.distlock.txn.autoconfigure.http.TargetAddresses;
import io.distlock.txn.engine.BranchReport;
import io.distlock.txn.remote.RemoteHeaders;
import io.distlock.txn.transport.OutgoingBranch;
import io.distlock.txn.transport.ServiceBranches;
import java.net.URI;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/**
 * A call reaches one instance of a service, and its COMMIT an instance with another database or resource name. {@link OperationsIT} covers
 * an added data source and another role.
 */
@Tag("database")
@ExtendWith(OutputCaptureExtension.class)
class DifferingInstancesIT {

    private static final String NEVER_ASKS_THE_LOG = "distlock.txn.recovery.interval=1h";

    private static Cluster cluster;
    private static ConfigurableApplicationContext order;
    private static ConfigurableApplicationContext former;
    private static volatile URI commandsGoTo;

    private final String id = UUID.randomUUID().toString();
    private TransactionId transaction;

    @BeforeAll
    static void start() {
        cluster = Cluster.joining();
        for (String database : List.of("stock", "green")) {
            cluster.jdbc(database).sql("CREATE TABLE calls (id VARCHAR(80))").update();
        }
        former = startStock(NEVER_ASKS_THE_LOG);
        commandsGoTo = Cluster.address(former);
        order = cluster.start(
                "order",
                Initiator.class,
                "distlock.txn.completion-timeout=100ms",
                "distlock.txn.http.targets.stock.url=http://127.0.0.1");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void instanceOnAnotherDatabaseDoesNotAcknowledge() throws Exception {
        try (ConfigurableApplicationContext green = startStock(
                NEVER_ASKS_THE_LOG, "stock=" + cluster.url("green"), "distlock.txn.xa.resource-prefix=green")) {
            assertOnlyCompletedBy(green, former);
        }

        assertThat(rows("green")).isOne();
    }

    @Test
    void instanceThatRestartsOnAnotherDatabaseSaysWhyItDoesNotAcknowledge(CapturedOutput output) throws Exception {
        try (ConfigurableApplicationContext moved = startStock(NEVER_ASKS_THE_LOG, "stock=" + cluster.url("green"))) {
            order(former, moved);
            // MySQL shows a branch to every database of its server, so that instance commits it.
            if (DatabaseServer.isPostgres()) {
                Cluster.eventually(() -> assertThat(!isDecisionKept()
                                || output.toString().contains("Cannot confirm the commit of branch " + transaction))
                        .isTrue());

                assertThat(isDecisionKept()).isTrue();
                commandsGoTo = Cluster.address(former);
            }
            awaitDecisionCollected();
        }

        assertThat(rows("stock")).isOne();
    }

    @Test
    void instanceWithARenamedDataSourceDoesNotAcknowledge() throws Exception {
        try (ConfigurableApplicationContext renamed =
                startStock(NEVER_ASKS_THE_LOG, "distlock.txn.xa.resource-prefix=renamed")) {
            assertOnlyCompletedBy(former, renamed);
        }

        assertThat(rows("stock")).isOne();
    }

    private void assertOnlyCompletedBy(ConfigurableApplicationContext called, ConfigurableApplicationContext other)
            throws Exception {
        order(called, other);
        Cluster.eventually(() -> assertThat(attempts() > 2 || !isDecisionKept()).isTrue());

        assertThat(isDecisionKept())
                .as("decision is kept after COMMIT reached the other instance")
                .isTrue();
        commandsGoTo = Cluster.address(called);
        awaitDecisionCollected();
    }

    private void order(ConfigurableApplicationContext called, ConfigurableApplicationContext commanded)
            throws Exception {
        commandsGoTo = Cluster.address(commanded);
        Cluster.inTransaction(order, () -> {
            OutgoingBranch call = order.getBean(ServiceBranches.class)
                    .open("stock", "POST /calls", false)
                    .orElseThrow();
            call.responded(
                    true,
                    "200",
                    RestClient.create()
                            .post()
                            .uri(Cluster.address(called) + "/calls/" + id)
                            .header(RemoteHeaders.CONTEXT, call.context())
                            .retrieve()
                            .toBodilessEntity()
                            .getHeaders()
                            .getOrEmpty(RemoteHeaders.ANSWER),
                    List.of());
            transaction = order.getBean(TransactionCoordinator.class)
                    .current()
                    .orElseThrow()
                    .id();
        });
    }

    private void awaitDecisionCollected() {
        Cluster.eventually(() -> assertThat(isDecisionKept()).isFalse());
        cluster.awaitNothingPrepared();
    }

    private int attempts() {
        return order.getBean(TransactionEngines.class).engine("").engine().reports().stream()
                .filter(report -> report.id().equals(transaction))
                .flatMap(report -> report.branches().stream())
                .mapToInt(BranchReport::attempts)
                .sum();
    }

    private boolean isDecisionKept() {
        return order.getBean(TransactionEngines.class)
                .engine("")
                .log()
                .read(transaction)
                .toCompletableFuture()
                .join()
                .isPresent();
    }

    private int rows(String database) {
        return cluster.jdbc(database)
                .sql("SELECT count(*) FROM calls WHERE id = ?")
                .param(id)
                .query(Integer.class)
                .single();
    }

    private static ConfigurableApplicationContext startStock(String... properties) {
        return cluster.start(
                "stock",
                Stock.class,
                Stream.concat(Stream.of("distlock.txn.shutdown-timeout=" + TestTimeout.LIMIT), Stream.of(properties))
                        .toArray(String[]::new));
    }

    @EnableAutoConfiguration(exclude = HibernateJpaAutoConfiguration.class)
    static class Initiator {

        @Bean
        TargetAddresses commandedInstance() {
            return (service, base) -> commandsGoTo;
        }
    }

    @EnableAutoConfiguration(exclude = HibernateJpaAutoConfiguration.class)
    @Import(Calls.class)
    static class Stock {

        @Bean
        DataSource dataSource(ApplicationContext application, @Value("${stock:${spring.datasource.url}}") String url)
                throws Exception {
            return ServiceMode.dataSource(application, url, ShopDatabases.ADMINISTRATOR);
        }
    }

    @RestController
    static class Calls {

        private final JdbcClient jdbc;

        Calls(JdbcClient jdbc) {
            this.jdbc = jdbc;
        }

        @PostMapping("/calls/{id}")
        @Transactional
        public void record(@PathVariable String id) {
            jdbc.sql("INSERT INTO calls VALUES (?)").param(id).update();
        }
    }
}
