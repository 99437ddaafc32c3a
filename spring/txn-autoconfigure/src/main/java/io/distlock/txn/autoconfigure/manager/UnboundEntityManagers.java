package io.distlock.txn.autoconfigure.manager;

import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.txn.autoconfigure.synchronization.SynchronizationKind;
import java.util.List;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionSynchronization;

/**
 * Refuses an {@code EntityManager} that was used outside of a local transaction. Its changes would never be written, because it belongs to
 * no transaction of a database.
 */
public final class UnboundEntityManagers {

    private UnboundEntityManagers() {}

    /**
     * Refuses them.
     *
     * @param synchronizations of the transaction
     * @param name of the transaction
     * @throws IllegalTransactionStateException if there is one
     */
    public static void requireNone(List<TransactionSynchronization> synchronizations, String name) {
        if (synchronizations.stream().map(SynchronizationKind::of).anyMatch(SynchronizationKind::isOrm)) {
            throw TransactionProblem.ENTITY_MANAGER_OUTSIDE_TRANSACTION.rejection(
                    IllegalTransactionStateException::new, name);
        }
    }
}
