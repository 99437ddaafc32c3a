package io.distlock.txn.autoconfigure.messaging;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ReturnListener;
import java.io.IOException;
import java.time.Duration;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.amqp.AmqpException;
import org.springframework.amqp.rabbit.connection.Connection;
import org.springframework.amqp.rabbit.connection.ConnectionFactory;

/**
 * Publishes with confirms and returns, whatever the application's factory is set to. It uses that factory's connection, but its own channels,
 * because confirm mode cannot be turned off again. Thread-safe.
 */
final class RabbitSender implements AutoCloseable {

    private static final Log logger = LogFactory.getLog(RabbitSender.class);
    private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(30);

    private final ConnectionFactory factory;

    /** At most one for each delivery thread. */
    private final Deque<Channel> idle = new ConcurrentLinkedDeque<>();

    /** Prefers the publisher connection, so that a resource alarm does not block the application's consumers. */
    RabbitSender(ConnectionFactory factory) {
        this.factory = Objects.requireNonNullElse(factory.getPublisherConnectionFactory(), factory);
    }

    /** Returns false if the broker has returned the message as unroutable. */
    boolean publish(String exchange, String routingKey, boolean mandatory, AMQP.BasicProperties properties, byte[] body)
            throws IOException, InterruptedException, TimeoutException {
        Channel channel = channel();
        AtomicBoolean returned = new AtomicBoolean();
        boolean reusable = false;
        try {
            // The broker returns an unroutable message before it confirms it.
            ReturnListener listener = channel.addReturnListener(unroutable -> returned.set(true));
            channel.basicPublish(exchange, routingKey, mandatory, properties, body);
            if (!channel.waitForConfirms(CONFIRM_TIMEOUT.toMillis())) {
                throw new RabbitRejectionException(
                        "RabbitMQ has rejected the message, for example because a queue is full");
            }
            channel.removeReturnListener(listener);
            reusable = true;
        } finally {
            if (reusable) {
                idle.push(channel);
            } else {
                abort(channel);
            }
        }
        return !returned.get();
    }

    @Override
    public void close() {
        for (Channel channel = idle.poll(); channel != null; channel = idle.poll()) {
            abort(channel);
        }
    }

    private Channel channel() throws IOException {
        for (Channel channel = idle.poll(); channel != null; channel = idle.poll()) {
            if (channel.isOpen()) {
                return channel;
            }
            abort(channel);
        }
        try (Connection connection = factory.createConnection()) {
            Channel channel = Objects.requireNonNull(
                            connection.getDelegate(), "The connection has no RabbitMQ connection")
                    .openChannel()
                    .orElseThrow(() -> new AmqpException("The RabbitMQ connection has no free channel"));
            channel.confirmSelect();
            return channel;
        }
    }

    private static void abort(Channel channel) {
        try {
            channel.abort();
        } catch (IOException e) {
            logger.debug("A channel could not be closed", e);
        }
    }
}
