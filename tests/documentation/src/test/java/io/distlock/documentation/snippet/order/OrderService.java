package io.distlock.documentation.snippet.order;

import io.distlock.txn.DistributedTransaction;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

@Service
class OrderService {

    private final JdbcClient jdbc;
    private final StockClient stock;

    OrderService(JdbcClient jdbc, StockClient stock) {
        this.jdbc = jdbc;
        this.stock = stock;
    }

    @DistributedTransaction
    @Transactional
    public void place(Order order) {
        insert(order);
        stock.deduct(order.item(), order.quantity());
    }

    private void insert(Order order) {
        jdbc.sql("INSERT INTO orders (id, customer, item, quantity, amount) VALUES (?, ?, ?, ?, ?)")
                .params(order.id(), order.customer(), order.item(), order.quantity(), order.amount())
                .update();
    }
}
