package io.distlock.microservices.joined;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.microservices.Cluster;
import io.distlock.microservices.ServiceMode;
import io.distlock.txn.autoconfigure.messaging.RecordingBroker;
import io.distlock.txn.messaging.KafkaMessage;
import io.distlock.txn.messaging.TransactionalMessages;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.Confirm;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** The round trips to PostgreSQL of a transaction that writes one row and calls one service, with joined connections. */
class RoundTripsIT {

    private static Cluster cluster;
    private static ConfigurableApplicationContext order;
    private static ConfigurableApplicationContext stock;

    @BeforeAll
    static void start() {
        cluster = new Cluster();
        stock = start("stock", "distlock.txn.http.targets.order.url=http://127.0.0.1:" + cluster.closedPort());
        order = start("order", "distlock.txn.http.targets.stock.url=" + Cluster.address(stock));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static ConfigurableApplicationContext start(String service, String target) {
        cluster.jdbc(service).sql("CREATE TABLE entry (n INT)").update();
        return cluster.start(
                service,
                Application.class,
                ServiceMode.JOINED.configuration(),
                target,
                "spring.datasource.url=" + cluster.url(service) + RecordingSockets.URL_PARAMETERS,
                "distlock.txn.messages.enabled=true",
                "distlock.txn.recovery.interval=1h");
    }

    @Test
    void xaBranchAddsTheLockWaitLimitAndTwoPhases() throws Exception {
        assertThat(roundTripsOf("/xa"))
                .containsExactly(
                        "BEGIN INSERT", // the initiator's work
                        "BEGIN SHOW SET",
                        "INSERT", // the work of the called service
                        "PREPARE",
                        "SELECT INSERT COMMIT", // the decision
                        "COMMIT");
    }

    @Test
    void tccBranchAddsOnlyTheWritesOfItsRow() throws Exception {
        assertThat(roundTripsOf("/tcc"))
                .containsExactly(
                        "BEGIN INSERT", // the initiator's work
                        "BEGIN INSERT", // the branch row
                        "INSERT", // try
                        "COMMIT",
                        "SELECT INSERT COMMIT", // the decision
                        "BEGIN UPDATE",
                        "INSERT", // confirm
                        "COMMIT");
    }

    @Test
    void messageOfTheInitiatorAddsTwoStatements() throws Exception {
        Runnable send = () -> order.getBean(TransactionalMessages.class).send(KafkaMessage.of("orders", "placed"));

        assertThat(roundTripsOf("/xa", send))
                .containsExactly(
                        "BEGIN INSERT",
                        "BEGIN SHOW SET",
                        "INSERT",
                        "PREPARE",
                        "SELECT", // the settings of the session
                        "INSERT", // the message
                        "SELECT INSERT COMMIT",
                        "COMMIT");
    }

    private static List<String> roundTripsOf(String path) throws Exception {
        return roundTripsOf(path, () -> {});
    }

    /** The first transaction also opens connections and identifies the databases. */
    private static List<String> roundTripsOf(String path, Runnable more) throws Exception {
        transact(path, more);
        RecordingSockets.REQUESTS.clear();
        transact(path, more);
        return List.copyOf(RecordingSockets.REQUESTS);
    }

    private static void transact(String path, Runnable more) throws Exception {
        Cluster.inTransaction(order, () -> {
            order.getBean(Entries.class).write();
            more.run();
            order.getBean(RestClient.Builder.class)
                    .build()
                    .post()
                    .uri(Cluster.address(stock) + path)
                    .retrieve()
                    .toBodilessEntity();
        });
    }

    @EnableAutoConfiguration(exclude = HibernateJpaAutoConfiguration.class)
    @Import({Entries.class, Reservations.class, RecordingBroker.class})
    static class Application {}

    @RestController
    static class Entries {

        private final JdbcClient jdbc;

        Entries(JdbcClient jdbc) {
            this.jdbc = jdbc;
        }

        @PostMapping("/xa")
        @Transactional
        public void write() {
            jdbc.sql("INSERT INTO entry VALUES (1)").update();
        }
    }

    @RestController
    @TccParticipant("reservations")
    static class Reservations {

        private final Entries entries;

        Reservations(Entries entries) {
            this.entries = entries;
        }

        @PostMapping("/tcc")
        @Try
        public void reserve() {
            entries.write();
        }

        @Confirm
        public void confirm() {
            entries.write();
        }

        @Cancel
        public void cancel() {}
    }
}
