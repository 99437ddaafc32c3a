package io.distlock.samples.microservices.order;

import feign.FeignException;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.messaging.KafkaMessage;
import io.distlock.txn.messaging.TransactionalMessages;
import org.springframework.context.annotation.Profile;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

@RestController
@Profile("checkout")
class CheckoutController {

    private final JdbcClient jdbc;
    private final CardPayments card;
    private final StockClient stock;
    private final TransactionalMessages messages;

    CheckoutController(JdbcClient jdbc, CardPayments card, StockClient stock, TransactionalMessages messages) {
        this.jdbc = jdbc;
        this.card = card;
        this.stock = stock;
        this.messages = messages;
    }

    @PostMapping("/checkouts")
    @DistributedTransaction(writesTo = "stock", businessKey = "#order.id")
    public void checkOut(@RequestBody Order order) {
        jdbc.sql("INSERT INTO orders (id, customer, item, quantity, amount) VALUES (?, ?, ?, ?, ?)")
                .params(order.id(), order.customer(), order.item(), order.quantity(), order.amount())
                .update();
        String paymentId = card.charge(order.amount(), null);
        messages.send(KafkaMessage.of("orders", order.customer(), new OrderPaid(order.id(), paymentId)));
        stock.deduct(order.item(), order.quantity());
    }

    @ExceptionHandler(FeignException.Conflict.class)
    ProblemDetail rejected() {
        return ProblemDetail.forStatusAndDetail(HttpStatus.CONFLICT, "Insufficient stock");
    }

    record OrderPaid(long orderId, String paymentId) {}
}
