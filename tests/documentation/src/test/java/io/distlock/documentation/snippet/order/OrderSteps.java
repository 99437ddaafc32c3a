package io.distlock.documentation.snippet.order;

import io.distlock.txn.DistributedTransaction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;

/** The methods of the order service that the manual shows. */
abstract class OrderSteps {

    private static final Logger log = LoggerFactory.getLogger(OrderSteps.class);

    abstract void insert(Order order);

    abstract static class RequiredWrite extends OrderSteps {

        private final StockClient stock;

        RequiredWrite(StockClient stock) {
            this.stock = stock;
        }

        @DistributedTransaction(writesTo = "stock")
        public void place(Order order) {
            insert(order);
            stock.deduct(order.item(), order.quantity());
        }
    }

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
}
