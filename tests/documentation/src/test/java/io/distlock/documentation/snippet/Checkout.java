package io.distlock.documentation.snippet;

import io.distlock.txn.messaging.KafkaMessage;
import io.distlock.txn.messaging.TransactionalMessages;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

@Service
class Checkout {

    private final JdbcTemplate jdbc;
    private final TransactionalMessages messages;

    Checkout(JdbcTemplate jdbc, TransactionalMessages messages) {
        this.jdbc = jdbc;
        this.messages = messages;
    }

    @Transactional
    public void order(String sku, int pieces) {
        jdbc.update("INSERT INTO orders (sku, pieces) VALUES (?, ?)", sku, pieces);
        messages.send(KafkaMessage.of("orders", sku, new OrderPlaced(sku, pieces)));
    }

    record OrderPlaced(String sku, int pieces) {}
}
