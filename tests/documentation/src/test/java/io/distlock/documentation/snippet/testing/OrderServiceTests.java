package io.distlock.documentation.snippet.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.verify;

import io.distlock.txn.test.AutoConfigureTestTransactions;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

@SpringBootTest
@AutoConfigureTestTransactions
class OrderServiceTests {

    @MockitoBean
    private StockClient stock;

    @MockitoBean
    private AccountClient account;

    @Test
    void savesTheOrderAndDeductsTheStock(@Autowired OrderService orders) {
        Order order = new Order(1, "alice", "book", 2, 30);

        orders.place(order);

        assertThat(orders.find(1)).contains(order);
        verify(stock).deduct("book", 2);
        verify(account).debit("alice", 30);
    }
}
