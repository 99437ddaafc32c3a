package io.distlock.txn.autoconfigure.messaging;

import static org.assertj.core.api.Assertions.assertThat;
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
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.transaction.support.TransactionOperations;

/** Runs instances on a real database, with a broker that only records. All messages have one key. */
@Tag("database")
abstract class AbstractMessagesIT {

    static final String LOCK_ROW = "UPDATE ordered_stock SET pieces = pieces + 1 WHERE id = 1";

    static DatabaseServer server;

    final Broker broker = new Broker();
    volatile Runnable afterDecision = () -> {};

    @BeforeAll
    static void start() {
        server = DatabaseServer.start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    void assertDelivered(String... last) {
        broker.answer.complete(null);
        await().atMost(TestTimeout.LIMIT).until(() -> broker.delivered.containsAll(List.of(last)));
        assertThat(broker.delivered.stream().distinct()).endsWith(last).doesNotContain("undone", "failed");
    }

    static void inBackground(CompletableFuture<Void> done, Runnable work) {
        var unused = done.completeAsync(
                () -> {
                    work.run();
                    return null;
                },
                task -> new Thread(task).start());
    }

    static void send(ApplicationContext context, String value) {
        context.getBean(TransactionalMessages.class).send(KafkaMessage.of("orders", value));
    }

    static void local(ApplicationContext context, Runnable work) {
        context.getBean(TransactionOperations.class).executeWithoutResult(status -> work.run());
    }

    static void distributed(ApplicationContext context, Runnable work) {
        try {
            context.getBean(TransactionCoordinator.class)
                    .execute(TransactionOptions.of("order").withTimeout(TestTimeout.LIMIT), Executors.callable(work));
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    static void awaitNone(ServiceDatabase database, String rows) {
        await().atMost(TestTimeout.LIMIT).until(() -> database.jdbc()
                .queryForList("SELECT 1 FROM " + rows + " LIMIT 1")
                .isEmpty());
    }

    static ServiceDatabase database() {
        ServiceDatabase database = ServiceDatabase.create(server, server.platform());
        database.jdbc().execute("CREATE TABLE ordered_stock (id INT PRIMARY KEY, pieces INT)");
        database.jdbc().execute("INSERT INTO ordered_stock VALUES (1, 0)");
        return database;
    }

    ApplicationContextRunner instance(ServiceDatabase database) {
        return database.instance()
                .withPropertyValues(
                        "distlock.txn.lock-wait=2m",
                        "distlock.txn.messages.enabled=true",
                        "distlock.txn.messages.retry-interval=1h")
                .withBean(Broker.class, () -> broker)
                .withBean(TransactionEngineCustomizer.class, () -> new TransactionEngineCustomizer() {
                    @Override
                    public ProtocolProbe probe(String log) {
                        return (point, transaction) -> {
                            if (point == ProtocolProbe.Point.AFTER_DECISION) {
                                afterDecision.run();
                            }
                        };
                    }
                });
    }

    static final class Broker implements MessageBroker<KafkaMessage> {

        final Queue<String> delivered = new ConcurrentLinkedQueue<>();
        volatile CompletableFuture<Void> answer = CompletableFuture.completedFuture(null);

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
            return new StoredMessage(
                    id,
                    name(),
                    "none",
                    message.topic(),
                    Map.of("key", "one", "value", String.valueOf(message.value())));
        }

        @Override
        public void send(StoredMessage message) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<Publication> start(StoredMessage message) {
            delivered.add(message.fields().getOrDefault("value", ""));
            CompletableFuture<Void> result = answer;
            return Optional.of(() -> result);
        }
    }
}
