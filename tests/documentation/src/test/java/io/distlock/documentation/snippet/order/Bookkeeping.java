package io.distlock.documentation.snippet.order;

import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Transactional;

/** The method that the guide gives to the bean {@code bonus}. */
class Bookkeeping {

    private final JdbcClient jdbc;

    Bookkeeping(JdbcClient jdbc) {
        this.jdbc = jdbc;
    }

    @Transactional
    public void award(Order order) {
        jdbc.sql("INSERT INTO bonus (customer, points) VALUES (?, ?)")
                .params(order.customer(), order.amount())
                .update();
    }
}
