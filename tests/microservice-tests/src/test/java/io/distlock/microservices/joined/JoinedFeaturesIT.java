package io.distlock.microservices.joined;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockLostException;
import io.distlock.microservices.Cluster;
import io.distlock.microservices.ServiceMode;
import io.distlock.txn.TransactionRolledBackException;
import io.distlock.txn.autoconfigure.messaging.RecordingBroker;
import io.distlock.txn.messaging.KafkaMessage;
import io.distlock.txn.messaging.TransactionalMessages;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Compensating steps, messages and automatic fencing on joined connections, in the initiator and in a called service. */
class JoinedFeaturesIT {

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
        cluster.jdbc(service).sql("CREATE TABLE entry (id VARCHAR(80))").update();
        return cluster.start(
                service,
                Application.class,
                ServiceMode.JOINED.configuration(),
                target,
                "distlock.txn.messages.enabled=true",
                "distlock.fencing.jdbc.enabled=true");
    }

    @Nested
    @ParameterizedClass
    @ValueSource(strings = {"order", "stock"})
    class InEachServiceIT {

        private final String id = UUID.randomUUID().toString();

        @Parameter
        String service;

        @Test
        void commitKeepsTheRowTheStepAndTheMessage() throws Exception {
            inTransaction(() -> {
                bean(Card.class).charge(id + "-charged");
                bean(Entries.class).announce(id + "-row", false);
            });

            assertOutcome(List.of("-charged", "-row"), List.of("-row"));
        }

        @Test
        void rollbackCompensatesTheStepAndDiscardsTheRest() {
            assertThatThrownBy(() -> Cluster.inTransaction(order, () -> {
                        run(() -> {
                            bean(Card.class).charge(id + "-charged");
                            bean(Entries.class).announce(id + "-row", false);
                        });
                        assertThat(rows()).containsExactly("-charged");
                        throw new IllegalStateException("order failed");
                    }))
                    .hasMessage("order failed");

            assertOutcome(List.of("-charged", "-charged-refunded"), List.of());
        }

        @Test
        void localRollbackWithdrawsItsRowAndItsMessage() throws Exception {
            inTransaction(() -> {
                Entries entries = bean(Entries.class);
                assertThatThrownBy(() -> entries.announce(id + "-first", true)).hasMessage("failed");
                entries.announce(id + "-second", false);
                assertThatThrownBy(() -> entries.announce(id + "-third", true)).hasMessage("failed");
            });

            assertOutcome(List.of("-second"), List.of("-second"));
        }

        @Test
        void localRollbackAfterAStepRollsBackEverything() {
            assertThatThrownBy(() -> inTransaction(
                            () -> assertThatThrownBy(() -> bean(Entries.class).failAfter(() -> {
                                        bean(Entries.class).announce(id + "-row", false);
                                        bean(Card.class).charge(id + "-charged");
                                    }))
                                    .hasMessage("failed")))
                    .isInstanceOf(TransactionRolledBackException.class);

            assertOutcome(List.of("-charged", "-charged-refunded"), List.of());
        }

        @Test
        void fencingTokenCommitsWithTheTransactionAndRejectsAStaleHolder() throws Exception {
            JdbcClient database = cluster.jdbc(service);
            JdbcClient.MappedQuerySpec<Long> token = database.sql("SELECT token FROM distlock_fence WHERE lock_id = ?")
                    .param("entry:" + id)
                    .query(Long.class);

            Cluster.inTransaction(order, () -> {
                run(() -> bean(Entries.class).writeLocked(id, "-current"));
                assertThat(token.list()).isEmpty();
            });
            cluster.awaitNothingPrepared();
            assertThat(token.list()).hasSize(1);

            database.sql("UPDATE distlock_fence SET token = token * 2 + 10").update();
            Runnable stale = () -> assertThatThrownBy(() -> bean(Entries.class).writeLocked(id, "-stale"))
                    .isInstanceOf(LockLostException.class)
                    .hasMessageContaining("the database has seen");
            if (service.equals("order")) {
                inTransaction(stale);
            } else { // the handler hides its rollback from the caller
                assertThatThrownBy(() -> inTransaction(stale)).hasMessageContaining(CallProblem.UNDONE_WORK.tag());
            }

            assertOutcome(List.of("-current"), List.of());
        }

        private void inTransaction(Runnable work) throws Exception {
            Cluster.inTransaction(order, () -> run(work));
        }

        private void run(Runnable work) {
            if (service.equals("order")) {
                work.run();
                return;
            }
            stock.getBean(Handler.class).next = work;
            order.getBean(RestClient.Builder.class)
                    .build()
                    .post()
                    .uri(Cluster.address(stock) + "/work")
                    .retrieve()
                    .toBodilessEntity();
        }

        private <T> T bean(Class<T> type) {
            return (service.equals("order") ? order : stock).getBean(type);
        }

        /** Waits until no step and no message is pending, so that what is missing cannot arrive later. */
        private void assertOutcome(List<String> rows, List<String> messages) {
            cluster.awaitNothingPrepared();
            Cluster.eventually(() -> assertThat(cluster.jdbc(service)
                            .sql(
                                    "SELECT branch FROM distlock_txn_branch WHERE state = 'TRIED' UNION ALL SELECT branch FROM distlock_txn_message")
                            .query()
                            .listOfRows())
                    .isEmpty());
            assertThat(rows()).containsExactlyInAnyOrderElementsOf(rows);
            assertThat(suffixes(bean(RecordingBroker.class).topics())).containsExactlyInAnyOrderElementsOf(messages);
        }

        private List<String> rows() {
            return suffixes(cluster.jdbc(service)
                    .sql("SELECT id FROM entry")
                    .query((row, number) -> row.getString(1))
                    .list());
        }

        private List<String> suffixes(List<String> names) {
            return names.stream()
                    .filter(name -> name.startsWith(id))
                    .map(name -> name.substring(id.length()))
                    .toList();
        }
    }

    @EnableAutoConfiguration(exclude = HibernateJpaAutoConfiguration.class)
    @Import({Handler.class, Entries.class, Card.class, RecordingBroker.class})
    static class Application {}

    @RestController
    static class Handler {

        private volatile Runnable next = () -> {};

        @PostMapping("/work")
        void work() {
            next.run();
        }
    }

    static class Entries {

        private final JdbcClient jdbc;
        private final TransactionalMessages messages;

        Entries(JdbcClient jdbc, TransactionalMessages messages) {
            this.jdbc = jdbc;
            this.messages = messages;
        }

        @Transactional
        public void announce(String id, boolean fail) {
            insert(jdbc, id);
            messages.send(KafkaMessage.of(id, "value"));
            if (fail) {
                throw new IllegalStateException("failed");
            }
        }

        @Transactional
        public void failAfter(Runnable work) {
            work.run();
            throw new IllegalStateException("failed");
        }

        @DistributedLock(name = "entry", key = "#id", waitTime = "1m")
        @Transactional
        public void writeLocked(String id, String suffix) {
            insert(jdbc, id + suffix);
        }
    }

    @TccParticipant("card")
    static class Card {

        private final JdbcClient jdbc;

        Card(JdbcClient jdbc) {
            this.jdbc = jdbc;
        }

        @Try(compensating = true)
        public void charge(String id) {
            insert(jdbc, id);
        }

        @Cancel
        public void refund(String id) {
            insert(jdbc, id + "-refunded");
        }
    }

    private static void insert(JdbcClient jdbc, String id) {
        jdbc.sql("INSERT INTO entry VALUES (?)").param(id).update();
    }
}
