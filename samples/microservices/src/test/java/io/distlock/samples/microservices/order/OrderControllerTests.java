package io.distlock.samples.microservices.order;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.verify;

import io.distlock.txn.IdempotencyKeyReusedException;
import io.distlock.txn.test.AutoConfigureTestTransactions;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

@SpringBootTest
@AutoConfigureTestTransactions
class OrderControllerTests {

    private final Order order = new Order(1, "alice", "book", 2, 30);

    @Autowired
    private OrderController controller;

    @Autowired
    private OrderService orders;

    @MockitoBean
    private StockClient stock;

    @MockitoBean
    private AccountClient account;

    @Test
    void retryReturnsTheStoredOrder() {
        controller.place(order);

        assertThat(controller.place(order)).isEqualTo(order);
        verify(stock).deduct("book", 2);
    }

    @Test
    void failedPaymentLeavesNoOrder() {
        doThrow(new IllegalStateException("declined")).when(account).debit("alice", 30);

        assertThatThrownBy(() -> controller.place(order)).hasMessage("declined");
        assertThat(orders.find(1)).isEmpty();
    }

    @Test
    void anotherOrderCannotReuseTheId() {
        controller.place(order);

        assertThatThrownBy(() -> controller.place(new Order(1, "bob", "book", 1, 15)))
                .isInstanceOf(IdempotencyKeyReusedException.class);
    }
}
