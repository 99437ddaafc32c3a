package io.distlock.txn.autoconfigure.tcc;

import io.distlock.txn.Transaction;
import io.distlock.txn.autoconfigure.database.BoundConnections;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Marks the local transaction of a try with the distributed transaction that it works for, which JTA suspends meanwhile. It is a
 * synchronization, so that Spring hides it from a {@code REQUIRES_NEW} method inside the try.
 */
public record RunningTry(Transaction transaction) implements TransactionSynchronization {

    /** Set while the callbacks of a committed try run, for which Spring has deactivated synchronization. */
    private static final ThreadLocal<@Nullable Committed> COMMITTED = new ThreadLocal<>();

    /** Returns the distributed transaction, if the current local transaction is that of a try, and has not rolled back. */
    public static Optional<Transaction> current() {
        return open().or(() -> Optional.ofNullable(COMMITTED.get())
                .filter(Committed::isInnermost)
                .map(Committed::transaction));
    }

    /** As {@link #current}, but empty in the {@code afterCompletion} callbacks of a try, which can no longer roll back. */
    public static Optional<Transaction> open() {
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            for (TransactionSynchronization known : TransactionSynchronizationManager.getSynchronizations()) {
                if (known instanceof RunningTry marker) {
                    return Optional.of(marker.transaction());
                }
            }
        }
        return Optional.empty();
    }

    /** Encloses the callbacks that the application has registered. */
    @Override
    public void beforeCompletion() {
        Committed outer = COMMITTED.get();
        TransactionSynchronizationManager.registerSynchronization(new Marker(
                HIGHEST_PRECEDENCE,
                status -> COMMITTED.set(status == STATUS_COMMITTED ? Committed.onThisThread(transaction) : null)));
        TransactionSynchronizationManager.registerSynchronization(
                new Marker(LOWEST_PRECEDENCE, status -> COMMITTED.set(outer)));
    }

    void register() {
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            TransactionSynchronizationManager.registerSynchronization(this);
        }
    }

    /** A transaction that a callback begins has other connections or, with JTA, another binding. */
    private record Committed(
            Transaction transaction, Optional<ThreadTransaction> bound, List<ConnectionHolder> connections) {

        static Committed onThisThread(Transaction transaction) {
            return new Committed(transaction, ThreadTransaction.current(), BoundConnections.all());
        }

        boolean isInnermost() {
            List<ConnectionHolder> now = BoundConnections.all();
            return bound.equals(ThreadTransaction.current())
                    && now.containsAll(connections)
                    && now.stream().allMatch(holder -> connections.contains(holder) || !isInTransaction(holder));
        }

        private static boolean isInTransaction(ConnectionHolder holder) {
            try {
                return BoundConnections.isInTransaction(holder);
            } catch (SQLException closed) {
                return false;
            }
        }
    }

    private record Marker(int order, IntConsumer action) implements TransactionSynchronization {

        @Override
        public int getOrder() {
            return order;
        }

        @Override
        public void afterCompletion(int status) {
            action.accept(status);
        }
    }
}
