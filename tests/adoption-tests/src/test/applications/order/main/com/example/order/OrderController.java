package com.example.order;

import java.util.List;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

@RestController
class OrderController {

    private final OrderService orders;

    OrderController(OrderService orders) {
        this.orders = orders;
    }

    @PostMapping("/orders")
    void place(@RequestParam long id, @RequestParam List<String> items) {
        orders.place(id, items);
    }

    @PostMapping("/cancellations")
    void cancelAll(@RequestParam String item) {
        orders.cancelAll(item);
    }
}
