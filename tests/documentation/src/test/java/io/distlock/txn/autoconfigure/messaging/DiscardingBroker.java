package io.distlock.txn.autoconfigure.messaging;

import io.distlock.txn.messaging.KafkaMessage;
import io.distlock.txn.messaging.StoredMessage;
import java.util.Map;

/** Lets an application enable transactional messages without a broker or its library. Stateless. */
public final class DiscardingBroker implements MessageBroker<KafkaMessage> {

    @Override
    public String name() {
        return "discarding";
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
    public void send(StoredMessage message) {}
}
