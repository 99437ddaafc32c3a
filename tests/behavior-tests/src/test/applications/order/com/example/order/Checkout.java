package com.example.order;

import com.example.probe.Events;
import io.distlock.lock.DistributedLock;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.messaging.KafkaMessage;
import io.distlock.txn.messaging.TransactionalMessages;
import java.util.List;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** The distributed transactions that this service initiates. */
@RestController
class Checkout {

    private final OrderService orders;
    private final WarehouseClient warehouse;
    private final Card card;
    private final TransactionalMessages messages;

    Checkout(OrderService orders, WarehouseClient warehouse, Card card, TransactionalMessages messages) {
        this.orders = orders;
        this.warehouse = warehouse;
        this.card = card;
        this.messages = messages;
    }

    @PostMapping("/checkout")
    @DistributedLock(name = "item", key = "#items[0]")
    @DistributedTransaction
    @Transactional
    public void checkout(long id, @RequestParam List<String> items, boolean fail) {
        Events.addCompletion();
        orders.place(id, items);
        messages.send(KafkaMessage.of("order", "order-" + id, "placed"));
        messages.send(KafkaMessage.of("order", "order-" + id, "billed"));
        DeclinedException.throwIf(fail);
    }

    @PostMapping("/reserve")
    @DistributedTransaction
    @Transactional
    public void reserve(long id, boolean fail) {
        card.authorize(id);
        warehouse.reserve(id);
        DeclinedException.throwIf(fail);
    }

    @PostMapping("/ship")
    @DistributedTransaction
    public void ship(long id, boolean fail) {
        warehouse.ship(id);
        DeclinedException.throwIf(fail);
    }

    @PostMapping("/available")
    @DistributedTransaction
    public int available() {
        return warehouse.available();
    }
}
