package io.distlock.txn.autoconfigure.synchronization;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The synchronizations of the distributed transaction, removed from the thread for a moment. A manager of local transactions that found them
 * would complete them with its own commit, long before the global outcome.
 */
public record SavedSynchronizations(
        boolean active,
        List<TransactionSynchronization> registered,
        @Nullable String name,
        boolean readOnly,
        @Nullable Integer isolation,
        boolean actual) {

    /** Leaves the thread without synchronization. */
    public static SavedSynchronizations save() {
        boolean active = TransactionSynchronizationManager.isSynchronizationActive();
        SavedSynchronizations present = new SavedSynchronizations(
                active,
                active ? TransactionSynchronizationManager.getSynchronizations() : List.of(),
                TransactionSynchronizationManager.getCurrentTransactionName(),
                TransactionSynchronizationManager.isCurrentTransactionReadOnly(),
                TransactionSynchronizationManager.getCurrentTransactionIsolationLevel(),
                TransactionSynchronizationManager.isActualTransactionActive());
        TransactionSynchronizationManager.clear();
        return present;
    }

    /** Replaces what the thread has by what was put aside. */
    public void restore() {
        TransactionSynchronizationManager.clear();
        if (active) {
            TransactionSynchronizationManager.initSynchronization();
            registered.forEach(TransactionSynchronizationManager::registerSynchronization);
        }
        TransactionSynchronizationManager.setCurrentTransactionName(name);
        TransactionSynchronizationManager.setCurrentTransactionReadOnly(readOnly);
        TransactionSynchronizationManager.setCurrentTransactionIsolationLevel(isolation);
        TransactionSynchronizationManager.setActualTransactionActive(actual);
    }
}
