package io.distlock.microservices.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.devservers.TestTimeout;
import io.distlock.microservices.Cluster;
import io.distlock.microservices.RecordingService;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.HealthDetails;
import io.distlock.txn.autoconfigure.TransactionEngines;
import io.distlock.txn.autoconfigure.http.TargetAddresses;
import io.distlock.txn.recovery.BranchFailure;
import io.distlock.txn.recovery.Recovery;
import java.net.URI;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.web.client.RestClient;

/** Services without a shared database. Phase two never reaches stock here, so its branches must ask the initiating service. */
@Tag("database")
@ExtendWith(OutputCaptureExtension.class)
class ServiceLogIT {

    private static Cluster cluster;
    private static ConfigurableApplicationContext stock;

    private final String id = UUID.randomUUID().toString();

    @BeforeAll
    static void start() {
        cluster = Cluster.joining("order");
        stock = cluster.start(
                "stock",
                RecordingService.class,
                "distlock.txn.recovery.interval=100ms",
                "distlock.txn.recovery.look-after=200ms");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void branchWaitsForItsOwnLogAndIgnoresAnotherOfTheSameName() throws Exception {
        try (ConfigurableApplicationContext order = startInitiator("order", "spring.main.web-application-type=none")) {
            Cluster.inTransaction(order, () -> call(order));
        }
        Cluster.eventually(() -> assertThat(recoveryErrors()).anyMatch(error -> error.contains("did not respond")));
        try (ConfigurableApplicationContext impostor =
                startInitiator("order", "spring.datasource.url=" + cluster.url("empty"))) {
            Cluster.eventually(
                    () -> assertThat(recoveryErrors()).anyMatch(error -> error.contains("belongs to another one")));
        }
        assertThat(cluster.database().preparedTransactions()).isOne();

        try (ConfigurableApplicationContext restarted = startInitiator("order")) {
            cluster.awaitNothingPrepared();
            Cluster.eventually(() -> assertThat(restarted
                            .getBean("httpBranchServiceLogs", HealthDetails.class)
                            .details()
                            .toString())
                    .contains("stock=unreachable", "distlock.txn.http.targets.stock.url"));
        }

        assertThat(rows()).isOne();
    }

    @Test
    void undecidedBranchOfAStoppedCoordinatorRollsBack() {
        try (ConfigurableApplicationContext order = startInitiator("order")) {
            TransactionCoordinator coordinator = order.getBean(TransactionCoordinator.class);
            try (TransactionCoordinator.Scope scope = coordinator.bind(
                    coordinator.begin(TransactionOptions.of("order").withTimeout(Duration.ofHours(1))))) {
                call(order);
            }
        }
        assertThat(cluster.database().preparedTransactions()).isOne();

        try (ConfigurableApplicationContext restarted = startInitiator("order")) {
            cluster.awaitNothingPrepared();
        }

        assertThat(rows()).isZero();
    }

    @Test
    void logOfAnUnknownOwnerIsRejectedBeforeAnyWork() {
        try (ConfigurableApplicationContext order = startInitiator(
                "order",
                "distlock.txn.log.scope=shared",
                "distlock.txn.log.jdbc.url=" + cluster.url("decisions"),
                "distlock.txn.log.jdbc.username=${spring.datasource.username:}")) {
            assertThatThrownBy(() -> Cluster.inTransaction(order, () -> call(order)))
                    .hasMessageContainingAll("distlock.txn.log.scope=service", "distlock.txn.http.services");
        }

        assertThat(cluster.database().preparedTransactions()).isZero();
        assertThat(cluster.jdbc("decisions")
                        .sql("SELECT log_id FROM distlock_txn_log")
                        .query()
                        .listOfRows())
                .hasSize(1);
    }

    @Test
    void renamedServiceDoesNotStartOnTheOldLog(CapturedOutput output) {
        assertThatThrownBy(() -> startInitiator("warehouse", "spring.datasource.url=" + cluster.url("stock")))
                .hasStackTraceContaining("a service with another name");

        assertThat(output).contains("distlock.txn.http.service to its former name");
    }

    @Test
    void logRespondsWhileTheApplicationPoolIsExhausted() throws Exception {
        List<Connection> taken = new ArrayList<>();
        try {
            for (int i = 0; i < 10; i++) {
                taken.add(stock.getBean(DataSource.class).getConnection());
            }

            assertThat(stock.getBean(TransactionEngines.class).engine("").log().ping())
                    .succeedsWithin(TestTimeout.LIMIT);
        } finally {
            taken.forEach(JdbcUtils::closeConnection);
        }
    }

    private static ConfigurableApplicationContext startInitiator(String name, String... properties) {
        Stream<String> common = Stream.of(
                "distlock.txn.http.targets.stock.url=" + Cluster.address(stock),
                "distlock.txn.completion-timeout=100ms",
                "distlock.txn.shutdown-timeout=100ms");
        return cluster.start(
                name,
                Initiator.class,
                Stream.concat(common, Stream.of(properties)).toArray(String[]::new));
    }

    private void call(ApplicationContext initiator) {
        initiator
                .getBean(RestClient.Builder.class)
                .build()
                .post()
                .uri(Cluster.address(stock) + "/calls/" + id)
                .retrieve()
                .toBodilessEntity();
    }

    private int rows() {
        return cluster.jdbc("stock")
                .sql("SELECT count(*) FROM calls WHERE id = ?")
                .param(id)
                .query(Integer.class)
                .single();
    }

    private static List<String> recoveryErrors() {
        Recovery recovery = stock.getBean(TransactionEngines.class).engine("").recovery();
        return recovery.report().inDoubt().stream()
                .flatMap(doubt -> recovery.failure(doubt.branch()).stream())
                .map(BranchFailure::lastError)
                .toList();
    }

    @EnableAutoConfiguration(exclude = HibernateJpaAutoConfiguration.class)
    static class Initiator {

        @Bean
        TargetAddresses closedPort() {
            URI closed = URI.create("http://127.0.0.1:" + cluster.closedPort());
            return (service, base) -> closed;
        }
    }
}
