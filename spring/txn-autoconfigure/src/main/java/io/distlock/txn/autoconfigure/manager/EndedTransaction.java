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
            return distributed.get().hasOutcome();
        }
        return TransactionSynchronizationManager.isActualTransactionActive()
                ? !TransactionSynchronizationManager.isSynchronizationActive()
                : DetachedCallbacks.areRunning();
    }
}
