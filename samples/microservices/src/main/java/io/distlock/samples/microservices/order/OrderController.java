package io.distlock.samples.microservices.order;

import feign.FeignException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.http.HttpStatus;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

@RestController
class OrderController {

    private final OrderService orders;

    OrderController(OrderService orders) {
        this.orders = orders;
    }

    @PostMapping("/orders")
    Order place(@RequestBody Order order) {
        try {
            orders.place(order);
            return order;
        } catch (DuplicateKeyException retry) {
            return orders.find(order.id())
                    .filter(order::equals)
                    .orElseThrow(() -> new ResponseStatusException(HttpStatusCode.valueOf(422), "The id is taken"));
        }
    }

    @ExceptionHandler(FeignException.Conflict.class)
    ProblemDetail rejected() {
        return ProblemDetail.forStatusAndDetail(HttpStatus.CONFLICT, "Insufficient stock or funds");
    }
}
