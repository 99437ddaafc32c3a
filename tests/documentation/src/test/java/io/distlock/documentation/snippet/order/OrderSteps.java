package io.distlock.documentation.snippet.order;

import io.distlock.txn.DistributedTransaction;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Transactional;

/** The versions of {@link OrderService} that the guides show. Each nested class is one step. */
abstract class OrderSteps {

    private static final Logger log = LoggerFactory.getLogger(OrderSteps.class);

    abstract void insert(Order order);

    abstract static class OptionalWork extends OrderSteps {

        private final StockClient stock;
        private final Bookkeeping bonus;

        OptionalWork(StockClient stock, Bookkeeping bonus) {
            this.stock = stock;
            this.bonus = bonus;
        }

        @DistributedTransaction
        public void place(Order order) {
            insert(order);
            try {
                bonus.award(order);
            } catch (DataAccessException e) {
                log.warn("No points for order {}", order.id(), e); // the order stands without its points
            }
            stock.deduct(order.item(), order.quantity());
        }
    }

    abstract static class IndependentWork extends OrderSteps {

        private final StockClient stock;
        private final Bookkeeping audit;

        IndependentWork(StockClient stock, Bookkeeping audit) {
            this.stock = stock;
            this.audit = audit;
        }

        @DistributedTransaction
        @Transactional
        public void place(Order order) {
            audit.attempted(order); // remains after a rollback
            insert(order);
            stock.deduct(order.item(), order.quantity());
        }
    }

    abstract static class SecondDatabase extends OrderSteps {

        private final StockClient stock;
        private final JdbcClient billing;

        SecondDatabase(StockClient stock, JdbcClient billing) {
            this.stock = stock;
            this.billing = billing;
        }

        @DistributedTransaction
        @Transactional
        public void place(Order order) {
            insert(order);
            billing.sql("INSERT INTO invoice (order_id, amount) VALUES (?, ?)")
                    .params(order.id(), order.amount())
                    .update();
            stock.deduct(order.item(), order.quantity());
        }
    }

    static class RepeatedCalls {

        private final StockClient stock;

        RepeatedCalls(StockClient stock) {
            this.stock = stock;
        }

        @DistributedTransaction
        public void twoItems() {
            stock.deduct("book", 1);
            stock.deduct("pen", 1); // another row: accepted
        }

        @DistributedTransaction
        public void oneItemTwice() {
            stock.deduct("book", 1);
            stock.deduct("book", 1); // the same row: waits, then rolls back
        }

        @DistributedTransaction
        public int deductAndRead() {
            stock.deduct("book", 1);
            return stock.level("book"); // rejected: it would return the old quantity
        }

        @DistributedTransaction
        public void combined() {
            stock.deductAll(List.of("book", "book")); // one call, so one branch
        }

        @DistributedTransaction(independentCalls = true)
        public void exchange() {
            stock.restock("book", 1);
            stock.deduct("pen", 1); // same table, different rows
        }
    }

    static class Deadlocks {

        interface AccountClient {
            void debit(String customer, int amount);

            void credit(String customer, int amount);
        }

        private final StockClient stock;
        private final AccountClient account;

        Deadlocks(StockClient stock, AccountClient account) {
            this.stock = stock;
            this.account = account;
        }

        @DistributedTransaction
        public void place(Order order) {
            stock.deduct(order.item(), order.quantity());
            account.debit(order.customer(), order.amount());
        }

        @DistributedTransaction
        public void refund(Order order) {
            account.credit(order.customer(), order.amount()); // can deadlock with place: call stock first
            stock.restock(order.item(), order.quantity());
        }
    }
}
