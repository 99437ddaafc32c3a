package io.distlock.txn.autoconfigure.messaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.ServiceDatabase;
import io.distlock.txn.autoconfigure.TransactionEngineCustomizer;
import io.distlock.txn.engine.ProtocolProbe;
import io.distlock.txn.messaging.KafkaMessage;
import io.distlock.txn.messaging.StoredMessage;
import io.distlock.txn.messaging.TransactionalMessages;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionOperations;

/** The initiator's messages commit with its rows, in each connection mode with and without order. */
@Tag("database")
class MessagesWithDecisionIT {

    private static DatabaseServer server;

    private final Broker broker = new Broker();
    private volatile Runnable beforeDecision = () -> {};
    private volatile long session;

    @BeforeAll
    static void start() {
        server = DatabaseServer.start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    static Stream<Arguments> setups() {
        return Stream.of(
                        "distlock.txn.xa.enabled=false", "distlock.txn.xa.enabled=true", "distlock.txn.services=orders")
                .flatMap(mode -> Stream.of(Arguments.of(mode, true), Arguments.of(mode, false)));
    }

    @ParameterizedTest
    @MethodSource("setups")
    void messageFollowsTheLocalCommitWithoutABranchRow(String mode, boolean ordered) {
        ServiceDatabase database = ServiceDatabase.create(server, server.platform());
        database.jdbc().execute("CREATE TABLE purchase (name VARCHAR(20))");
        database.instance()
                .withPropertyValues(
                        mode,
                        "distlock.txn.messages.enabled=true",
                        "distlock.txn.messages.ordered=" + ordered,
                        "distlock.txn.messages.retry-interval=1h")
                .withBean(Broker.class, () -> broker)
                .withBean(TransactionEngineCustomizer.class, this::probe)
                .run(context -> {
                    beforeDecision = () -> endOpenTransaction(database);
                    assertThatException().isThrownBy(() -> purchase(context, "lost"));
                    List<String> branchRows = new CopyOnWriteArrayList<>();
                    beforeDecision = () -> branchRows.addAll(
                            database.jdbc().queryForList("SELECT state FROM distlock_txn_branch", String.class));

                    purchase(context, "committed");

                    await().atMost(TestTimeout.LIMIT).until(() -> !broker.topics.isEmpty());
                    assertThat(broker.topics).containsOnly("committed");
                    assertThat(database.jdbc().queryForList("SELECT name FROM purchase", String.class))
                            .containsExactly("committed");
                    assertThat(branchRows).isEmpty();
                });
    }

    private void endOpenTransaction(ServiceDatabase database) {
        database.jdbc()
                .execute((DatabaseServer.isPostgres() ? "SELECT pg_terminate_backend(%d, 60000)" : "KILL %d")
                        .formatted(session));
    }

    private void purchase(ApplicationContext context, String name) throws Exception {
        JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
        Runnable work = () -> context.getBean(TransactionOperations.class).executeWithoutResult(status -> {
            jdbc.update("INSERT INTO purchase VALUES (?)", name);
            session = jdbc.queryForObject(
                    DatabaseServer.isPostgres() ? "SELECT pg_backend_pid()" : "SELECT CONNECTION_ID()", Long.class);
            context.getBean(TransactionalMessages.class).send(KafkaMessage.of(name, ""));
        });
        context.getBean(TransactionCoordinator.class)
                .execute(TransactionOptions.of("purchase").withTimeout(TestTimeout.LIMIT), Executors.callable(work));
    }

    private TransactionEngineCustomizer probe() {
        return new TransactionEngineCustomizer() {
            @Override
            public ProtocolProbe probe(String log) {
                return (point, transaction) -> {
                    if (point == ProtocolProbe.Point.BEFORE_DECISION) {
                        beforeDecision.run();
                    }
                };
            }
        };
    }

    private static final class Broker implements MessageBroker<KafkaMessage> {

        private final List<String> topics = new CopyOnWriteArrayList<>();

        @Override
        public String name() {
            return "recording";
        }

        @Override
        public Class<KafkaMessage> messageType() {
            return KafkaMessage.class;
        }

        @Override
        public StoredMessage serialize(KafkaMessage message, String id, Map<String, String> context) {
            return new StoredMessage(id, name(), "none", message.topic(), Map.of());
        }

        @Override
        public void send(StoredMessage message) {
            topics.add(message.destination());
        }
    }
}
