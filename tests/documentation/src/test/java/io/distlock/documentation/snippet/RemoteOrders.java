package io.distlock.documentation.snippet;

import io.distlock.txn.DistributedTransaction;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.client.RestClient;

@Service
class RemoteOrders {

    private final JdbcTemplate jdbc;
    private final RestClient stock;

    RemoteOrders(JdbcTemplate jdbc, RestClient.Builder builder) {
        this.jdbc = jdbc;
        this.stock = builder.baseUrl("http://localhost:8082").build();
    }

    @DistributedTransaction
    @Transactional
    public void place(String sku) {
        stock.post().uri("/stock/{sku}/take", sku).retrieve().toBodilessEntity();
        jdbc.update("INSERT INTO orders (sku) VALUES (?)", sku);
    }
}
