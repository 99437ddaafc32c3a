package io.distlock.samples.tour;

import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import org.springframework.stereotype.Service;

/** Takes an order's items and its payment, or neither. It shows the same transaction with the annotation and with the coordinator bean. */
@Service
public class OrderService {

    private final TransactionCoordinator coordinator;
    private final Ledger stock;
    private final Ledger accounts;

    OrderService(TransactionCoordinator coordinator, Ledger stock, Ledger accounts) {
        this.coordinator = coordinator;
        this.stock = stock;
        this.accounts = accounts;
    }

    /** Commits when the method returns. After a veto, the caller gets Spring's {@code UnexpectedRollbackException}. */
    @DistributedTransaction(name = "order", businessKey = "#order.customer")
    public void place(Order order) {
        withdraw(order);
    }

    /** Commits when the lambda returns. After a veto, the caller gets a {@code TransactionRolledBackException}. */
    public void placeWithCoordinator(Order order) {
        coordinator.run(TransactionOptions.of("order"), () -> withdraw(order));
    }

    private void withdraw(Order order) {
        Transaction transaction = coordinator.current().orElseThrow();
        stock.withdraw(transaction.enlist(stock.name()), order.item(), order.quantity());
        accounts.withdraw(transaction.enlist(accounts.name()), order.customer(), order.total());
    }
}
