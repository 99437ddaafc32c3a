package io.distlock.txn.autoconfigure.tcc;

import io.distlock.txn.Transaction;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Marks the local transaction of a try with the distributed transaction that it works for, which JTA suspends meanwhile. It is a
 * synchronization, so that Spring hides it from a {@code REQUIRES_NEW} method inside the try.
 */
public record RunningTry(Transaction transaction) implements TransactionSynchronization {

    /** Set while the callbacks of a committed try run, for which Spring has deactivated synchronization. */
    private static final ThreadLocal<@Nullable Transaction> COMMITTED = new ThreadLocal<>();

    /** Returns the distributed transaction, if the current local transaction is that of a try, and has not rolled back. */
    public static Optional<Transaction> current() {
        if (!TransactionSynchronizationManager.isSynchronizationActive()) {
            return Optional.ofNullable(COMMITTED.get());
        }
        for (TransactionSynchronization known : TransactionSynchronizationManager.getSynchronizations()) {
            if (known instanceof RunningTry marker) {
                return Optional.of(marker.transaction());
            }
        }
        return Optional.empty();
    }

    /** Encloses the callbacks that the application has registered. */
    @Override
    public void beforeCompletion() {
        TransactionSynchronizationManager.registerSynchronization(new Marker(HIGHEST_PRECEDENCE, transaction));
        TransactionSynchronizationManager.registerSynchronization(new Marker(LOWEST_PRECEDENCE, null));
    }

    void register() {
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            TransactionSynchronizationManager.registerSynchronization(this);
        }
    }

    private record Marker(int order, @Nullable Transaction committed) implements TransactionSynchronization {

        @Override
        public int getOrder() {
            return order;
        }

        @Override
        public void afterCompletion(int status) {
            COMMITTED.set(status == STATUS_COMMITTED ? committed : null);
        }
    }
}
