package io.distlock.benchmarks.messages;

import io.distlock.txn.messaging.KafkaMessage;
import io.distlock.txn.messaging.TransactionalMessages;

/** Transactional messages with ordering. Thread-safe. */
final class DistlockOutbox implements Outbox {

    private final TransactionalMessages messages;

    DistlockOutbox(TransactionalMessages messages) {
        this.messages = messages;
    }

    @Override
    public void publish(OrderPlaced event) {
        messages.send(KafkaMessage.of(Broker.TOPIC, event.id(), event));
    }

    @Override
    public String pendingRows() {
        return "SELECT 1 FROM distlock_txn_message";
    }
}
