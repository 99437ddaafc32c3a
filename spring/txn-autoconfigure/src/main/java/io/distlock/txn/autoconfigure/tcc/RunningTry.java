package io.distlock.txn.autoconfigure.tcc;

import io.distlock.txn.Transaction;
import java.util.Optional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Marks the local transaction of a try with the distributed transaction that it works for, which JTA suspends meanwhile. It is a
 * synchronization, so that Spring hides it from a {@code REQUIRES_NEW} method inside the try.
 */
public record RunningTry(Transaction transaction) implements TransactionSynchronization {

    /** Returns the distributed transaction, if the current local transaction is that of a try. */
    public static Optional<Transaction> current() {
        if (!TransactionSynchronizationManager.isSynchronizationActive()) {
            return Optional.empty();
        }
        for (TransactionSynchronization known : TransactionSynchronizationManager.getSynchronizations()) {
            if (known instanceof RunningTry marker) {
                return Optional.of(marker.transaction());
            }
        }
        return Optional.empty();
    }

    void register() {
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            TransactionSynchronizationManager.registerSynchronization(this);
        }
    }
}
