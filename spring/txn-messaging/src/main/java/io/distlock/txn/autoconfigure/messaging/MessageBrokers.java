package io.distlock.txn.autoconfigure.messaging;

import io.distlock.txn.autoconfigure.TransactionConfigurationException;
import io.distlock.txn.messaging.MessageSender;
import io.distlock.txn.messaging.OutgoingMessage;
import io.distlock.txn.messaging.StoredMessage;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The brokers whose libraries are on the class path. Thread-safe. */
final class MessageBrokers implements MessageSender {

    private static final String REMEDY =
            "Add spring-boot-starter-kafka (spring-kafka on Spring Boot 3.5) for Kafka, spring-boot-starter-rabbitmq"
                    + " (spring-boot-starter-amqp before Spring Boot 4.2) for RabbitMQ, or rocketmq-spring-boot-starter for RocketMQ."
                    + " Spring Cloud Stream's RocketMQ binder is not enough, because it has no RocketMQTemplate.";

    private final List<MessageBroker<?>> brokers;

    MessageBrokers(List<MessageBroker<?>> brokers) {
        if (brokers.isEmpty()) {
            throw new TransactionConfigurationException(
                    "distlock.txn.messages.enabled is true, but neither Spring Kafka, Spring AMQP nor RocketMQ's Spring starter is on the class path",
                    REMEDY);
        }
        this.brokers = brokers;
    }

    StoredMessage serialize(OutgoingMessage message, String id, Map<String, String> context) {
        for (MessageBroker<?> broker : brokers) {
            if (broker.messageType().isInstance(message)) {
                return serialize(broker, message, id, context);
            }
        }
        throw new IllegalArgumentException("The library for a %s is not on the class path. %s"
                .formatted(message.getClass().getSimpleName(), REMEDY));
    }

    @Override
    public void send(StoredMessage message) throws Exception {
        brokerOf(message).send(message);
    }

    @Override
    public Optional<Publication> start(StoredMessage message) {
        return brokerOf(message).start(message);
    }

    @Override
    public boolean isRejection(Throwable failure) {
        return brokers.stream().anyMatch(broker -> broker.isRejection(failure));
    }

    @Override
    public void abort() {
        brokers.forEach(MessageSender::abort);
    }

    private MessageBroker<?> brokerOf(StoredMessage message) {
        for (MessageBroker<?> broker : brokers) {
            if (broker.name().equals(message.broker())) {
                return broker;
            }
        }
        throw new IllegalStateException(
                "The library for '%s' is not on the class path. %s".formatted(message.broker(), REMEDY));
    }

    private static <M extends OutgoingMessage> StoredMessage serialize(
            MessageBroker<M> broker, OutgoingMessage message, String id, Map<String, String> context) {
        return broker.serialize(broker.messageType().cast(message), id, context);
    }
}
