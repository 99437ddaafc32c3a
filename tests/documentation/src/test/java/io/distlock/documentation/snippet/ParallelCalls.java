package io.distlock.documentation.snippet;

import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.TransactionCoordinator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

class ParallelCalls {

    interface StockClient {
        void deduct(String sku);
    }

    interface AccountClient {
        void debit(int amount);
    }

    private final TransactionCoordinator coordinator;
    private final Executor executor;
    private final StockClient stock;
    private final AccountClient account;

    ParallelCalls(TransactionCoordinator coordinator, Executor executor, StockClient stock, AccountClient account) {
        this.coordinator = coordinator;
        this.executor = executor;
        this.stock = stock;
        this.account = account;
    }

    @DistributedTransaction
    public void reserve(String sku, int amount) {
        Executor inTransaction = coordinator.propagating(executor);
        CompletableFuture.allOf(
                        CompletableFuture.runAsync(() -> stock.deduct(sku), inTransaction),
                        CompletableFuture.runAsync(() -> account.debit(amount), inTransaction))
                .join();
    }
}
