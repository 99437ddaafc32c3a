package io.distlock.txn.autoconfigure.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.atLeastOnce;
import static org.mockito.Mockito.clearInvocations;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import com.rabbitmq.client.Channel;
import io.distlock.devservers.SqlRecords;
import io.distlock.devservers.StoredRecords;
import io.distlock.devservers.TestTimeout;
import io.distlock.jdbc.SqlScript;
import io.distlock.txn.autoconfigure.ServiceDatabase;
import io.distlock.txn.messaging.RabbitMessage;
import io.distlock.txn.messaging.TransactionalMessages;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.amqp.rabbit.connection.Connection;
import org.springframework.amqp.rabbit.connection.ConnectionFactory;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.transaction.support.TransactionOperations;

/** A message that a release has stored with the name of its cluster is delivered, in both formats. No broker is contacted. */
@Tag("slow")
class ReleasedClusterFormatTests {

    private static final String TABLE = "distlock_txn_message";

    private final Channel channel = mock();
    private final ConnectionFactory connections = mock();
    private volatile boolean brokerIsDown;

    @BeforeEach
    void connect() throws Exception {
        when(channel.waitForConfirms(anyLong())).thenAnswer(call -> {
            if (brokerIsDown) {
                throw new IOException("RabbitMQ is down");
            }
            return true;
        });
        com.rabbitmq.client.Connection delegate = mock();
        when(delegate.openChannel()).thenReturn(Optional.of(channel));
        when(delegate.getServerProperties()).thenReturn(Map.of("cluster_name", "blue"));
        Connection connection = mock();
        when(connection.getDelegate()).thenReturn(delegate);
        when(connections.getVirtualHost()).thenReturn("/");
        when(connections.createConnection()).thenReturn(connection);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void messageIsDelivered(int format) throws Exception {
        StoredRecords released = StoredRecords.released(format, "message-with-cluster-h2", this::write);
        assertThat(released.about("\"cluster\":\"blue /\"").lines()).hasSize(1);
        ServiceDatabase database = emptyDatabase();
        SqlRecords.load(database.dataSource(), released);
        database.jdbc()
                .update(
                        format == 1
                                ? "UPDATE distlock_txn_branch SET updated_at = '2001-01-01'"
                                : "UPDATE distlock_txn_message SET retry_at = '2001-01-01'");

        instance(database, "1s").run(context -> awaitDelivery(database));

        verify(channel, atLeastOnce()).basicPublish(eq("shop"), eq("placed"), eq(true), any(), eq("ü".getBytes(UTF_8)));
    }

    /** The first delivery identifies the cluster. */
    private StoredRecords write() {
        ServiceDatabase database = emptyDatabase();
        CompletableFuture<StoredRecords> written = new CompletableFuture<>();
        instance(database, "1h").run(context -> {
            send(context, "first");
            awaitDelivery(database);
            brokerIsDown = true;
            send(context, "ü");
            String script = SqlScript.read(TransactionalMessages.class, "/io/distlock/txn/message-h2.sql");
            written.complete(await().atMost(TestTimeout.LIMIT)
                    .until(
                            () -> SqlRecords.of(script, database.dataSource(), TABLE),
                            records ->
                                    !records.about("RabbitMQ is down").lines().isEmpty()));
        });
        brokerIsDown = false;
        clearInvocations(channel);
        return written.join();
    }

    private static void send(ApplicationContext context, String text) {
        context.getBean(TransactionOperations.class)
                .executeWithoutResult(status ->
                        context.getBean(TransactionalMessages.class).send(RabbitMessage.of("shop", "placed", text)));
    }

    private static void awaitDelivery(ServiceDatabase database) {
        for (String pending : List.of("distlock_txn_branch WHERE state = 'SENDING'", TABLE)) {
            await().atMost(TestTimeout.LIMIT)
                    .untilAsserted(() -> assertThat(database.jdbc().queryForList("SELECT * FROM " + pending))
                            .isEmpty());
        }
    }

    private ApplicationContextRunner instance(ServiceDatabase database, String retryInterval) {
        return database.instance()
                .withPropertyValues(
                        "distlock.txn.messages.enabled=true", "distlock.txn.messages.retry-interval=" + retryInterval)
                .withBean("rabbitTemplate", RabbitTemplate.class, () -> new RabbitTemplate(connections));
    }

    private static ServiceDatabase emptyDatabase() {
        return new ServiceDatabase("h2", "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    }
}
