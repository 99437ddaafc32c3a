package io.distlock.benchmarks.waiting;

import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockMode;
import io.distlock.txn.DistributedTransaction;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.retry.annotation.EnableRetry;
import org.springframework.retry.annotation.Retryable;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.web.client.RestClient;

/** The order service. An order inserts a row, calls the stock service, and then runs an action of its case. Thread-safe. */
@EnableAutoConfiguration
@EnableRetry
@Import(Orders.Caller.class)
class Orders {

    private final JdbcTemplate jdbc;
    private final RestClient stock;

    Orders(JdbcTemplate jdbc, RestClient.Builder http, Environment environment) {
        this.jdbc = jdbc;
        this.stock = http.baseUrl(environment.getRequiredProperty("distlock.txn.http.targets.stock.url"))
                .build();
    }

    @DistributedTransaction
    @Transactional
    public void place(int item, Runnable afterCall) {
        jdbc.update("INSERT INTO purchase VALUES (?)", item);
        stock.post().uri("/items/{id}", item).retrieve().toBodilessEntity();
        afterCall.run();
    }

    @Retryable
    @DistributedTransaction
    @Transactional
    public void placeWithRetry(int item, Runnable afterCall) {
        place(item, afterCall);
    }

    @DistributedLock(name = "item", key = "#p0")
    @DistributedTransaction
    @Transactional
    public void placeLocked(int item, Runnable afterCall) {
        place(item, afterCall);
    }

    /** Calls no other service. */
    @DistributedLock(name = "item", key = "#p0")
    @Transactional
    public void record(int item) {
        jdbc.update("INSERT INTO purchase VALUES (?)", item);
    }

    @DistributedLock(name = "item", key = "#p0")
    @Transactional
    public void recordAnd(int item, Runnable action) {
        jdbc.update("INSERT INTO purchase VALUES (?)", item);
        action.run();
    }

    @DistributedLock(name = "version", key = "#p0", mode = LockMode.OPTIMISTIC)
    @Transactional
    public void recordOptimistically(int item) {
        jdbc.update("INSERT INTO purchase VALUES (?)", item);
    }

    @Transactional(propagation = Propagation.REQUIRES_NEW)
    public void audit() {
        jdbc.update("INSERT INTO purchase VALUES (-1)");
    }

    /** Calls the order service through its proxy. */
    static class Caller {

        private final Orders orders;

        Caller(Orders orders) {
            this.orders = orders;
        }

        @Retryable
        public void placeWithRetry(int item, Runnable afterCall) {
            orders.place(item, afterCall);
        }

        @DistributedTransaction
        public void recordAll(int count) {
            for (int item = 0; item < count; item++) {
                orders.record(item);
            }
        }

        @DistributedTransaction
        public void recordAllWithAudit(int count) {
            for (int item = 0; item < count; item++) {
                orders.recordAnd(item, orders::audit);
            }
        }

        /** A local transaction, because Spring then holds all callbacks at once. */
        @Transactional
        public void recordAllWithCallbacks(int count) {
            for (int item = 0; item < count; item++) {
                orders.recordAnd(
                        item,
                        () -> TransactionSynchronizationManager.registerSynchronization(
                                new TransactionSynchronization() {}));
            }
        }

        @DistributedTransaction
        public void recordAllOptimistically(int count) {
            for (int item = 0; item < count; item++) {
                orders.recordOptimistically(item);
            }
        }
    }
}
