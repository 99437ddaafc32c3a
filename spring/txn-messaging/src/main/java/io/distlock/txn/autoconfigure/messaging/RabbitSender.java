package io.distlock.txn.autoconfigure.messaging;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ReturnListener;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.MessageProblem;
import io.distlock.txn.messaging.StoredMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.Deque;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Executor;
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

    /** The broker logs an error for each check of a type. */
    private static final Duration TYPE_VALIDITY = Duration.ofMinutes(10);

    private final ConnectionFactory factory;
    private final Executor opener;
    private final ClusterIdentity cluster;
    private final AtomicBoolean hasConnected = new AtomicBoolean();

    /** At most one for each delivery thread. */
    private final Deque<Channel> idle = new ConcurrentLinkedDeque<>();

    private final Map<String, CheckedType> types = new ConcurrentHashMap<>();

    private record CheckedType(DelayedExchange.Type type, long nanos) {}

    /** Prefers the publisher connection, so that a resource alarm does not block the application's consumers. */
    RabbitSender(ConnectionFactory factory, Executor opener, Problems problems) {
        this.cluster = new ClusterIdentity("RabbitMQ cluster and virtual host", problems);
        this.factory = Objects.requireNonNullElse(factory.getPublisherConnectionFactory(), factory);
        this.opener = opener;
    }

    /** The first call connects in the background, because an instance can store messages without ever delivering one. */
    ClusterIdentity cluster() {
        if (!hasConnected.getAndSet(true)) {
            opener.execute(() -> {
                try (Connection connection = factory.createConnection()) {
                    identify(connection);
                } catch (RuntimeException e) {
                    logger.debug("RabbitMQ is unreachable. The next delivery identifies its cluster", e);
                }
            });
        }
        return cluster;
    }

    /** Returns false if the broker has returned the message as unroutable. */
    boolean publish(
            StoredMessage message, String routingKey, boolean mandatory, AMQP.BasicProperties properties, byte[] body)
            throws IOException, InterruptedException, TimeoutException {
        Channel channel = channel();
        AtomicBoolean returned = new AtomicBoolean();
        boolean reusable = false;
        try {
            checkCluster(message);
            // The broker returns an unroutable message before it confirms it.
            ReturnListener listener = channel.addReturnListener(unroutable -> returned.set(true));
            channel.basicPublish(message.destination(), routingKey, mandatory, properties, body);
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

    /** An ordinary exchange is checked each time, because the application may replace it with a delayed one while its messages are retried. */
    DelayedExchange.Type typeOf(String exchange) throws IOException {
        long now = System.nanoTime();
        types.values().removeIf(checked -> now - checked.nanos() >= TYPE_VALIDITY.toNanos());
        CheckedType known = types.get(exchange);
        if (known != null) {
            return known.type();
        }
        Channel channel = channel();
        try {
            DelayedExchange.Type type = DelayedExchange.typeOf(exchange, channel);
            if (type != DelayedExchange.Type.ORDINARY) {
                types.put(exchange, new CheckedType(type, now));
            }
            return type;
        } finally {
            abort(channel);
        }
    }

    @Override
    public void close() {
        for (Channel channel = idle.poll(); channel != null; channel = idle.poll()) {
            abort(channel);
        }
    }

    /** Another name alone proves nothing, because each node of a cluster without a name reports its own. */
    private void checkCluster(StoredMessage message) {
        boolean isSameHost =
                message.fields().getOrDefault(StoredMessage.CLUSTER, "").endsWith(" " + factory.getVirtualHost());
        cluster.check(message, isSameHost ? MessageProblem.OTHER_CLUSTER_NAME : MessageProblem.OTHER_CLUSTER);
    }

    private Channel channel() throws IOException {
        for (Channel channel = idle.poll(); channel != null; channel = idle.poll()) {
            if (channel.isOpen()) {
                return channel;
            }
            abort(channel);
        }
        try (Connection connection = factory.createConnection()) {
            hasConnected.set(true);
            identify(connection);
            Channel channel = Objects.requireNonNull(
                            connection.getDelegate(), "The connection has no RabbitMQ connection")
                    .openChannel()
                    .orElseThrow(() -> new AmqpException("The RabbitMQ connection has no free channel"));
            channel.confirmSelect();
            return channel;
        }
    }

    /** Reads what the broker has sent in its handshake. A failure must not prevent a delivery. */
    private void identify(Connection connection) {
        try {
            Object name = Objects.requireNonNull(connection.getDelegate())
                    .getServerProperties()
                    .get("cluster_name");
            cluster.set(name == null ? null : name + " " + factory.getVirtualHost());
        } catch (RuntimeException e) {
            logger.debug("The RabbitMQ cluster cannot be identified", e);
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
