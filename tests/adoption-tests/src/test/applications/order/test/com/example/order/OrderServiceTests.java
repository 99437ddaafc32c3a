package com.example.order;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;

import com.zaxxer.hikari.HikariDataSource;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.ActiveProfiles;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.context.jdbc.Sql;
import org.springframework.test.context.transaction.AfterTransaction;
import org.springframework.test.context.transaction.TestTransaction;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** A mocked neighbor, and a transaction that rolls back after each test. */
@SpringBootTest
@ActiveProfiles("test")
@Transactional
@Sql("/orders.sql")
class OrderServiceTests {

    @Autowired
    private OrderService orders;

    @Autowired
    private Purchases purchases;

    @MockitoBean
    private StockClient stock;

    @AfterTransaction
    void nothingIsLeft() {
        assertThat(purchases.count()).isZero();
    }

    @Test
    void addsToExistingOrders() {
        orders.place(3, List.of("book"));

        assertThat(purchases.findByItem("book")).hasSize(2);
        verify(stock).deduct("book");
    }

    @Test
    void passesOnTheFailureOfTheStockService() {
        RuntimeException failure = new IllegalStateException("sold out");
        doThrow(failure).when(stock).deduct("book");

        assertThatThrownBy(() -> orders.place(3, List.of("book"))).isSameAs(failure);
    }

    @Test
    void nothingCommitsBeforeTheTestEnds() {
        TransactionSynchronization callback = mock();
        doAnswer(call -> {
                    TransactionSynchronizationManager.registerSynchronization(callback);
                    return null;
                })
                .when(stock)
                .deduct("book");

        orders.place(3, List.of("book"));

        verify(callback, never()).afterCommit();
        TestTransaction.end();
        verify(callback).afterCompletion(TransactionSynchronization.STATUS_ROLLED_BACK);
    }

    @Test
    void usesHikari(@Autowired HikariDataSource pool) {
        assertThat(pool.getHikariPoolMXBean().getActiveConnections()).isOne();
    }
}
