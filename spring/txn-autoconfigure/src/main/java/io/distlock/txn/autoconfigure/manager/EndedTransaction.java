package io.distlock.txn.autoconfigure.manager;

import io.distlock.txn.autoconfigure.synchronization.DetachedCallbacks;
import java.util.Optional;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Recognizes code that runs after its transaction has committed or rolled back, such as a transactional event listener. Stateless. */
public final class EndedTransaction {

    private EndedTransaction() {}

    /** Whether the thread runs such code. Spring does not reveal that for the {@code afterCommit} callbacks of a plain transaction. */
    public static boolean isCurrent() {
        Optional<ThreadTransaction> distributed = ThreadTransaction.current().filter(bound -> !bound.isBypassed());
        if (distributed.isPresent()) {
            // A joined local transaction that rolls back runs its callbacks at once.
            return distributed.get().hasOutcome()
                    || (ConnectionWork.current().isInUncommittedLocal() && isCompleting());
        }
        return TransactionSynchronizationManager.isActualTransactionActive()
                ? isCompleting()
                : DetachedCallbacks.areRunning();
    }

    /** Spring deactivates synchronization before it calls {@code afterCompletion}. */
    private static boolean isCompleting() {
        return TransactionSynchronizationManager.isActualTransactionActive()
                && !TransactionSynchronizationManager.isSynchronizationActive();
    }
}
