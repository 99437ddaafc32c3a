package io.distlock.benchmarks.services.shop;

import java.util.concurrent.atomic.AtomicLong;
import org.springframework.jdbc.core.JdbcTemplate;

/** The business SQL of one service. Thread-safe. */
public final class Tables {

    private final JdbcTemplate jdbc;
    private final AtomicLong orderIds = new AtomicLong();

    Tables(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    public void reserve(int id, int amount) {
        updateOne(
                "UPDATE ledger SET free = free - ?, reserved = reserved + ? WHERE id = ? AND free >= ?",
                amount,
                amount,
                id,
                amount);
    }

    public void confirm(int id, int amount) {
        updateOne("UPDATE ledger SET reserved = reserved - ? WHERE id = ?", amount, id);
    }

    public void cancel(int id, int amount) {
        updateOne("UPDATE ledger SET free = free + ?, reserved = reserved - ? WHERE id = ?", amount, amount, id);
    }

    public void take(int id, int amount) {
        updateOne("UPDATE ledger SET free = free - ? WHERE id = ? AND free >= ?", amount, id, amount);
    }

    public void insertOrder(int sku, int customer) {
        updateOne(
                "INSERT INTO purchase (id, sku, customer) VALUES (?, ?, ?)", orderIds.incrementAndGet(), sku, customer);
    }

    private void updateOne(String sql, Object... values) {
        if (jdbc.update(sql, values) != 1) {
            throw new IllegalStateException("No row was changed by " + sql);
        }
    }
}
