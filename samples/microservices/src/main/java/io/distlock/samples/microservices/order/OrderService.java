package io.distlock.samples.microservices.order;

import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.Idempotent;
import java.util.Optional;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

@Service
class OrderService {

    private final JdbcClient jdbc;
    private final StockClient stock;
    private final AccountClient account;

    OrderService(JdbcClient jdbc, StockClient stock, AccountClient account) {
        this.jdbc = jdbc;
        this.stock = stock;
        this.account = account;
    }

    @Idempotent(name = "place-order", key = "#order.id")
    @DistributedTransaction(
            writesTo = {"stock", "account"},
            businessKey = "#order.id")
    @Transactional
    public void place(Order order) {
        jdbc.sql("INSERT INTO orders (id, customer, item, quantity, amount) VALUES (?, ?, ?, ?, ?)")
                .params(order.id(), order.customer(), order.item(), order.quantity(), order.amount())
                .update();
        stock.deduct(order.item(), order.quantity());
        account.debit(order.customer(), order.amount());
    }

    public Optional<Order> find(long id) {
        return jdbc.sql("SELECT * FROM orders WHERE id = ?")
                .param(id)
                .query(Order.class)
                .optional();
    }
}
