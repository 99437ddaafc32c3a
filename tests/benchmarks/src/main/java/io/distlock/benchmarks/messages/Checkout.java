package io.distlock.benchmarks.messages;

import io.distlock.txn.DistributedTransaction;
import java.util.List;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/** The application of all contenders. Thread-safe. */
@EnableAutoConfiguration
class Checkout {

    private final JdbcTemplate jdbc;
    private final Outbox outbox;

    Checkout(JdbcTemplate jdbc, Outbox outbox) {
        this.jdbc = jdbc;
        this.outbox = outbox;
        jdbc.execute(
                "CREATE TABLE IF NOT EXISTS orders (id BIGSERIAL PRIMARY KEY, reference TEXT, sku TEXT, pieces INT)");
    }

    @Transactional
    public void place(String id) {
        jdbc.update("INSERT INTO orders (reference, sku, pieces) VALUES (?, 'tea', 3)", id);
        outbox.publish(OrderPlaced.of(id));
    }

    @DistributedTransaction
    @Transactional
    public void placeInDistributedTransaction(String id) {
        place(id);
    }

    @Transactional
    public void publishAll(List<String> ids) {
        ids.forEach(id -> outbox.publish(OrderPlaced.of(id)));
    }
}
