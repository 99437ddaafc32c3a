package io.distlock.messages;

import io.distlock.txn.Idempotent;
import io.distlock.txn.messaging.TransactionalMessages;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.Payload;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

@Component
class Shipments {

    private final JdbcClient jdbc;

    Shipments(JdbcClient jdbc) {
        this.jdbc = jdbc;
    }

    @KafkaListener(topics = "orders", groupId = "shipments")
    @Idempotent(name = "ship", key = "#messageId")
    @Transactional(rollbackFor = Exception.class)
    public void ship(@Payload String order, @Header(TransactionalMessages.MESSAGE_ID_HEADER) String messageId) {
        jdbc.sql("INSERT INTO shipment (order_id) VALUES (?)").param(order).update();
    }
}
