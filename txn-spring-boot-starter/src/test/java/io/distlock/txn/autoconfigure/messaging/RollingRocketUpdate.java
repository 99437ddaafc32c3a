package io.distlock.txn.autoconfigure.messaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.devservers.WorkerProcess;
import io.distlock.txn.messaging.RocketMessage;
import io.distlock.txn.messaging.StoredMessage;
import io.distlock.txn.messaging.TransactionalMessages;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionOperations;

/**
 * A released instance, which has no RocketMQ client, meets such messages in the outbox. Only {@code tests/compatibility/released} runs it.
 */
@Tag("database")
class RollingRocketUpdate {

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void releasedInstanceLeavesTheMessagesToACurrentOne(boolean isOrdered) {
        try (DatabaseServer server = DatabaseServer.start();
                WorkerProcess old = WorkerProcess.launch(
                        "old-relay-rocket", RelayWorker.class, List.of(), properties(server, isOrdered))) {
            JdbcTemplate jdbc = new JdbcTemplate(server.dataSource());
            assertThat(old.await("ready", "relay").value("released")).isEqualTo("true");

            try (ConfigurableApplicationContext current = new SpringApplicationBuilder(
                            RelayWorker.Application.class, RecordingRocket.class)
                    .web(WebApplicationType.NONE)
                    .properties(properties(server, isOrdered))
                    .run()) {
                Outbox outbox = current.getBean(Outbox.class);
                outbox.stop();
                List<String> ids = List.of(send(current), send(current));
                await().atMost(TestTimeout.LIMIT).until(() -> jdbc.queryForList("SELECT * FROM distlock_txn_message")
                        .toString()
                        .contains("The library for 'rocket' is not on the class path"));

                outbox.start();

                List<String> delivered = current.getBean(RecordingRocket.class).delivered;
                await().atMost(TestTimeout.LIMIT).until(() -> delivered.containsAll(ids));
                if (isOrdered) {
                    assertThat(delivered.stream().distinct()).containsExactlyElementsOf(ids);
                }
                assertThat(old.hasEnded()).isFalse();
            }
        }
    }

    private static String send(ConfigurableApplicationContext context) {
        return String.valueOf(context.getBean(TransactionOperations.class)
                .<String>execute(status -> context.getBean(TransactionalMessages.class)
                        .send(RocketMessage.of("orders", "tea").withKey(1))));
    }

    private static String[] properties(DatabaseServer server, boolean isOrdered) {
        List<String> properties = new ArrayList<>(List.of(
                "test.bare=true",
                "test.relay=any",
                "spring.application.name=orders",
                "spring.main.banner-mode=off",
                "spring.docker.compose.enabled=false",
                "spring.datasource.url=" + server.jdbcUrl(),
                "spring.datasource.hikari.minimum-idle=1",
                "distlock.initialize-schema=always",
                "distlock.txn.log.type=jdbc",
                "distlock.txn.messages.enabled=true",
                "distlock.txn.messages.retry-interval=1s",
                "distlock.txn.messages.ordered=" + isOrdered));
        if (DatabaseServer.isPostgres()) {
            properties.add("spring.datasource.username=postgres");
        }
        return properties.toArray(String[]::new);
    }

    /** Stands in for the client library, which this module's tests lack. An older instance does not read the fields. */
    static final class RecordingRocket implements MessageBroker<RocketMessage> {

        private final List<String> delivered = new CopyOnWriteArrayList<>();

        @Override
        public String name() {
            return "rocket";
        }

        @Override
        public Class<RocketMessage> messageType() {
            return RocketMessage.class;
        }

        @Override
        public StoredMessage serialize(RocketMessage message, String id, Map<String, String> context) {
            return new StoredMessage(
                    id,
                    name(),
                    "rocketMQTemplate",
                    message.topic(),
                    Map.of(StoredMessage.KEY, String.valueOf(message.key())));
        }

        @Override
        public void send(StoredMessage message) {
            delivered.add(message.id());
        }
    }
}
