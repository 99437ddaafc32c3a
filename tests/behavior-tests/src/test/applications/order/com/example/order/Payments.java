package com.example.order;

import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.Idempotent;
import io.distlock.txn.messaging.KafkaMessage;
import io.distlock.txn.messaging.TransactionalMessages;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

@RestController
class Payments {

    record Receipt(long id, int amount) {}

    private final JdbcTemplate jdbc;
    private final TransactionalMessages messages;

    Payments(JdbcTemplate jdbc, TransactionalMessages messages) {
        this.jdbc = jdbc;
        this.messages = messages;
    }

    @PostMapping("/pay")
    @Idempotent(name = "pay", key = "#id")
    @DistributedTransaction
    @Transactional
    public Receipt pay(long id, int amount) {
        return store(id, amount);
    }

    @PostMapping("/pay-locally")
    @Idempotent(name = "pay-locally", key = "#id")
    @Transactional
    public Receipt payLocally(long id, int amount) {
        return store(id, amount);
    }

    private Receipt store(long id, int amount) {
        jdbc.update("INSERT INTO payment VALUES (?, ?)", id, amount);
        messages.send(KafkaMessage.of("order", "payment-" + id, "paid " + amount));
        return new Receipt(id, amount);
    }
}
