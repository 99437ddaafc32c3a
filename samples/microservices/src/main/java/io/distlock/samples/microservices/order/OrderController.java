package io.distlock.samples.microservices.order;

import feign.FeignException;
import io.distlock.txn.DistributedTransaction;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

@RestController
class OrderController {

    private final JdbcClient jdbc;
    private final StockClient stock;
    private final AccountClient account;

    OrderController(JdbcClient jdbc, StockClient stock, AccountClient account) {
        this.jdbc = jdbc;
        this.stock = stock;
        this.account = account;
    }

    @PostMapping("/orders")
    @DistributedTransaction
    @Transactional
    public void place(@RequestBody Order order) {
        jdbc.sql("INSERT INTO orders (id, customer, item, quantity, amount) VALUES (?, ?, ?, ?, ?)")
                .params(order.id(), order.customer(), order.item(), order.quantity(), order.amount())
                .update();
        stock.deduct(order.item(), order.quantity());
        account.debit(order.customer(), order.amount());
    }

    @ExceptionHandler(FeignException.Conflict.class)
    ProblemDetail rejected() {
        return ProblemDetail.forStatusAndDetail(HttpStatus.CONFLICT, "Insufficient stock or funds");
    }

    record Order(long id, String customer, String item, int quantity, int amount) {}
}
