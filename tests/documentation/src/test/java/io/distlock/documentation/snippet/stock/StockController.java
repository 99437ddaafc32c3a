package io.distlock.documentation.snippet.stock;

import org.springframework.http.HttpStatus;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

@RestController
class StockController {

    private final JdbcClient jdbc;

    StockController(JdbcClient jdbc) {
        this.jdbc = jdbc;
    }

    @PostMapping("/deduct")
    @Transactional
    public void deduct(@RequestParam String item, @RequestParam int quantity) {
        take(item, quantity);
    }

    private void take(String item, int quantity) {
        int updated = jdbc.sql("UPDATE stock SET quantity = quantity - ? WHERE item = ? AND quantity >= ?")
                .params(quantity, item, quantity)
                .update();
        if (updated == 0) {
            throw new ResponseStatusException(HttpStatus.CONFLICT, "Insufficient stock");
        }
    }
}
