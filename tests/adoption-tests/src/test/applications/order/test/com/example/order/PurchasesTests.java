package com.example.order;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.data.jpa.test.autoconfigure.DataJpaTest;
import org.springframework.test.context.jdbc.Sql;

@DataJpaTest
class PurchasesTests {

    @Test
    @Sql("/orders.sql")
    void findsByItem(@Autowired Purchases purchases) {
        assertThat(purchases.findByItem("pen")).hasSize(1);
    }
}
