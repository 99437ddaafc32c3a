package io.distlock.txn.autoconfigure.messaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Return;
import com.rabbitmq.client.ReturnCallback;
import com.rabbitmq.client.ShutdownSignalException;
import io.distlock.diagnostics.catalog.MessageProblem;
import io.distlock.txn.messaging.RabbitMessage;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.LoggerFactory;
import org.springframework.amqp.AmqpException;
import org.springframework.amqp.rabbit.connection.Connection;
import org.springframework.amqp.rabbit.connection.ConnectionFactory;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Messages that RabbitMQ returns. No broker is contacted. */
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class DelayedExchangeTests {

    @Test
    void returnOfADelayedMessageIsLoggedOncePerExchangeOfUnknownType(CapturedOutput output) throws Exception {
        DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
        beans.registerSingleton("template", new RabbitTemplate(returningMandatoryMessages()));
        Logger log = (Logger) LoggerFactory.getLogger("io.distlock");
        log.setLevel(Level.WARN);
        try (RabbitBroker broker = new RabbitBroker(beans)) {
            send(broker, delayed("later"));
            send(broker, delayed("later"));
            send(broker, delayed("tomorrow"));
            send(broker, delayed("plugin"));
            send(broker, delayed("silenced").withMandatory(false));

            assertThat(output.getAll())
                    .contains(MessageProblem.DELAYED_UNROUTABLE.tag())
                    .containsOnlyOnce("Exchange 'later'")
                    .containsOnlyOnce("Exchange 'tomorrow'")
                    .doesNotContain("silenced", "plugin'");
            assertThatExceptionOfType(AmqpException.class)
                    .isThrownBy(() -> send(broker, RabbitMessage.of("later", "close", "unpaid")))
                    .withMessageContaining("unroutable");
        } finally {
            log.setLevel(null);
        }
    }

    private static RabbitMessage delayed(String exchange) {
        return RabbitMessage.of(exchange, "close", "unpaid").withHeader("x-delay", 500);
    }

    private static void send(RabbitBroker broker, RabbitMessage message) throws Exception {
        broker.send(broker.serialize(message, "id", Map.of()));
    }

    private static ConnectionFactory returningMandatoryMessages() throws Exception {
        Deque<ReturnCallback> listeners = new ArrayDeque<>();
        Channel channel = mock(Channel.class);
        when(channel.addReturnListener(any(ReturnCallback.class))).thenAnswer(call -> {
            listeners.addLast(call.getArgument(0));
            return null;
        });
        doAnswer(call -> {
                    listeners.getLast().handle(new Return(312, "NO_ROUTE", "", "", null, new byte[0]));
                    return null;
                })
                .when(channel)
                .basicPublish(any(), any(), eq(true), any(), any(byte[].class));
        when(channel.exchangeDeclare(any(), any(String.class), eq(true), eq(false), any()))
                .thenAnswer(call -> {
                    String text = call.getArgument(0).equals("plugin")
                            ? "PRECONDITION_FAILED - inequivalent arg 'type' for exchange 'plugin' in vhost '/': received 'direct' but current is ''x-delayed-message''"
                            : "ACCESS_REFUSED - configure access to exchange refused";
                    throw new IOException(new ShutdownSignalException(
                            false,
                            false,
                            new AMQP.Channel.Close.Builder().replyText(text).build(),
                            channel));
                });
        when(channel.waitForConfirms(anyLong())).thenReturn(true);
        com.rabbitmq.client.Connection delegate = mock(com.rabbitmq.client.Connection.class);
        when(delegate.openChannel()).thenReturn(Optional.of(channel));
        Connection connection = mock(Connection.class);
        when(connection.getDelegate()).thenReturn(delegate);
        ConnectionFactory factory = mock(ConnectionFactory.class);
        when(factory.createConnection()).thenReturn(connection);
        return factory;
    }
}
