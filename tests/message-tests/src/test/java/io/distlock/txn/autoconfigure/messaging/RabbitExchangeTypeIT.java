package io.distlock.txn.autoconfigure.messaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.distlock.devservers.RabbitServer;
import org.junit.jupiter.api.Test;

class RabbitExchangeTypeIT {

    @Test
    void checkNamesATypeAndCreatesNoExchange() throws Exception {
        try (RabbitServer server = RabbitServer.start()) {
            ConnectionFactory factory = new ConnectionFactory();
            factory.setHost(server.host());
            factory.setPort(server.port());
            try (Connection connection = factory.newConnection()) {
                connection.createChannel().exchangeDeclare("transient", "direct", false);
                connection.createChannel().exchangeDeclare("matching", "headers", true);

                assertThat(DelayedExchange.typeOf("transient", connection.createChannel()))
                        .isEqualTo(DelayedExchange.Type.ORDINARY);
                assertThat(DelayedExchange.typeOf("matching", connection.createChannel()))
                        .isEqualTo(DelayedExchange.Type.ORDINARY);
                assertThat(DelayedExchange.typeOf("deleted", connection.createChannel()))
                        .isEqualTo(DelayedExchange.Type.UNKNOWN);
                assertThatIOException()
                        .isThrownBy(() -> connection.createChannel().exchangeDeclarePassive("deleted"));
            }
        }
    }
}
