package io.distlock.txn.autoconfigure.messaging;

import io.distlock.txn.messaging.KafkaMessage;
import io.distlock.txn.messaging.StoredMessage;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.core.annotation.Order;

/** Takes the place of Kafka. It is in this package to implement a broker. Thread-safe. */
@Order(0)
public final class RecordingBroker implements MessageBroker<KafkaMessage> {

    private final List<String> topics = new CopyOnWriteArrayList<>();

    /** The topics of the delivered messages. */
    public List<String> topics() {
        return topics;
    }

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
