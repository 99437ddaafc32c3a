package io.distlock.txn.autoconfigure.messaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;
import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.impl.LongStringHelper;
import io.distlock.concurrent.Waits;
import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.MessageProblem;
import io.distlock.txn.messaging.RabbitMessage;
import io.distlock.txn.messaging.StoredMessage;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.LoggerFactory;
import org.springframework.amqp.rabbit.connection.Connection;
import org.springframework.amqp.rabbit.connection.ConnectionFactory;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** One instance stores a message, and another one delivers it. No broker is contacted. */
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class RabbitClusterTests {

    private static final String WARNING = MessageProblem.OTHER_CLUSTER_NAME.tag();

    private final Logger log = (Logger) LoggerFactory.getLogger("io.distlock");
    private final CompletableFuture<Void> reachable = new CompletableFuture<>();

    @BeforeEach
    void showWarnings() {
        log.setLevel(Level.WARN);
    }

    @AfterEach
    void restore() {
        log.setLevel(null);
        reachable.complete(null);
    }

    @Test
    void otherClusterNameIsReportedOnce(CapturedOutput output) throws Exception {
        reachable.complete(null);
        StoredMessage message = awaitIdentified(instance("blue", "/"));
        RabbitBroker other = instance("green", "/");

        other.send(message);
        other.send(message);

        assertThat(output).containsOnlyOnce(WARNING).contains("'blue /'", "'green /'");
    }

    @Test
    void otherVirtualHostIsRejected() throws Exception {
        reachable.complete(null);
        StoredMessage message = awaitIdentified(instance("blue", "/"));
        RabbitBroker other = instance("blue", "staging");

        assertThatRuntimeException()
                .isThrownBy(() -> other.send(message))
                .withMessageContainingAll(MessageProblem.OTHER_CLUSTER.tag(), "'blue /'", "'blue staging'");
    }

    @Test
    void sameClusterIsNotReported(CapturedOutput output) throws Exception {
        reachable.complete(null);

        instance("blue", "/").send(awaitIdentified(instance("blue", "/")));

        assertThat(output).doesNotContain(WARNING);
    }

    @Test
    void messageDoesNotWaitForTheNameOfItsCluster(CapturedOutput output) throws Exception {
        StoredMessage message = store(instance("blue", "/"));
        reachable.complete(null);

        instance("green", "/").send(message);

        assertThat(output).doesNotContain(WARNING);
    }

    private static StoredMessage awaitIdentified(RabbitBroker broker) {
        return await().atMost(TestTimeout.LIMIT)
                .until(() -> store(broker), message -> message.fields().containsKey(StoredMessage.CLUSTER));
    }

    private static StoredMessage store(RabbitBroker broker) {
        return broker.serialize(RabbitMessage.of("shop", "placed", "x"), "id", Map.of());
    }

    private RabbitBroker instance(String cluster, String virtualHost) throws Exception {
        Channel channel = mock();
        when(channel.waitForConfirms(anyLong())).thenReturn(true);
        com.rabbitmq.client.Connection delegate = mock();
        when(delegate.openChannel()).thenReturn(Optional.of(channel));
        when(delegate.getServerProperties()).thenReturn(Map.of("cluster_name", LongStringHelper.asLongString(cluster)));
        Connection connection = mock();
        when(connection.getDelegate()).thenReturn(delegate);
        ConnectionFactory factory = mock();
        when(factory.getVirtualHost()).thenReturn(virtualHost);
        when(factory.createConnection()).thenAnswer(call -> {
            Waits.join(reachable);
            return connection;
        });
        DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
        beans.registerSingleton("template", new RabbitTemplate(factory));
        return new RabbitBroker(beans);
    }
}
