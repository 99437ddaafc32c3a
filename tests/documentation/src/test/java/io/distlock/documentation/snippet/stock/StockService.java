package io.distlock.documentation.snippet.stock;

import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

@Service
class StockService {

    private final JdbcClient jdbc;

    StockService(JdbcClient jdbc) {
        this.jdbc = jdbc;
    }

    @Transactional
    public void take(String item, int quantity) {
        int available = jdbc.sql("SELECT quantity FROM stock WHERE item = ?")
                .param(item)
                .query(Integer.class)
                .single();
        if (available < quantity) {
            throw new IllegalStateException("Insufficient stock");
        }
        jdbc.sql("UPDATE stock SET quantity = ? WHERE item = ?")
                .params(available - quantity, item)
                .update();
    }
}
