package io.distlock.txn.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.Confirm;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.annotation.Commit;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.transaction.AfterTransaction;
import org.springframework.transaction.annotation.Transactional;

/** An application with a database and a participant. */
@Tag("slow")
@SpringBootTest
@AutoConfigureTestTransactions
class AutoConfigureTestTransactionsTests {

    @Autowired
    private Orders orders;

    @Autowired
    private JdbcTemplate jdbc;

    private int ordersAfterwards;

    @AfterTransaction
    void onlyWhatWasCommittedIsLeft() {
        assertThat(ordersWritten()).isEqualTo(ordersAfterwards);
        assertThat(piecesFree()).isEqualTo(10 - 3 * ordersAfterwards);
    }

    @Test
    void testSeesWhatTheApplicationHasWritten() {
        orders.order("apple", 3);

        assertThat(ordersWritten()).isEqualTo(1);
        assertThat(piecesFree()).isEqualTo(7);
    }

    @Test
    void applicationSeesWhatTheTestHasWritten() {
        jdbc.update("INSERT INTO orders VALUES ('pear', 1)");

        assertThat(orders.count()).isEqualTo(1);
    }

    @Test
    void failureOfTheApplicationIsThatOfTheTransaction() {
        assertThatIllegalStateException()
                .isThrownBy(() -> orders.order("apple", 11))
                .withMessage("sold out");
    }

    @Test
    @Commit
    @DirtiesContext
    void testMayCommit() {
        ordersAfterwards = 1;

        orders.order("apple", 3);
    }

    private int ordersWritten() {
        return jdbc.queryForObject("SELECT count(*) FROM orders", Integer.class);
    }

    private int piecesFree() {
        return jdbc.queryForObject("SELECT free FROM stock", Integer.class);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import({Orders.class, OrderTable.class, Stock.class})
    static class Application {}

    static class Orders {

        private final OrderTable table;
        private final Stock stock;

        Orders(OrderTable table, Stock stock) {
            this.table = table;
            this.stock = stock;
        }

        @DistributedTransaction
        public void order(String sku, int pieces) {
            table.insert(sku, pieces);
            stock.reserve(sku, pieces);
        }

        public int count() {
            return table.count();
        }
    }

    @Transactional
    static class OrderTable {

        private final JdbcTemplate jdbc;

        OrderTable(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        public void insert(String sku, int pieces) {
            jdbc.update("INSERT INTO orders VALUES (?, ?)", sku, pieces);
        }

        public int count() {
            return jdbc.queryForObject("SELECT count(*) FROM orders", Integer.class);
        }
    }

    @TccParticipant("stock")
    static class Stock {

        private final JdbcTemplate jdbc;

        Stock(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @Try
        public void reserve(String sku, int pieces) {
            if (jdbc.update("UPDATE stock SET free = free - ? WHERE sku = ? AND free >= ?", pieces, sku, pieces) == 0) {
                throw new IllegalStateException("sold out");
            }
        }

        @Confirm
        public void ship(String sku, int pieces) {}

        @Cancel
        public void release(String sku, int pieces) {
            jdbc.update("UPDATE stock SET free = free + ? WHERE sku = ?", pieces, sku);
        }
    }
}
