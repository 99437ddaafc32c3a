package io.distlock.txn.autoconfigure.manager;

import io.distlock.txn.TransactionCoordinator.Scope;
import java.util.Optional;
import org.springframework.transaction.support.DefaultTransactionStatus;

/**
 * The application's own connections and transaction managers in one distributed transaction, where they join without JTA. Confined to the
 * thread of the transaction.
 */
public interface JoinedConnections extends JoinedResource {

    /** Attaches them to each distributed transaction. */
    interface Factory {

        /** Creates them, and optionally suspends the thread's open local transactions until the distributed one ends. */
        JoinedConnections create(ThreadTransaction transaction, boolean suspendsLocal);
    }

    /** Those of this thread's transaction; empty without one, and in the other modes. */
    static Optional<JoinedConnections> current() {
        return ThreadTransaction.current()
                .flatMap(transaction -> transaction.joined(JoinedConnections.class))
                .map(JoinedConnections.class::cast);
    }

    /** The distributed transaction manager has activated synchronization for a method. */
    void entered(DefaultTransactionStatus status);

    /** That method is about to commit. */
    void beforeCommit();

    /** Hides the distributed transaction from Spring until the scope is closed, so that a handler runs as it does when called alone. */
    Scope enterHandler();

    /** A branch for messages was opened. It does not prevent a local rollback, which withdraws the messages that it covers. */
    void messageBranchOpened();

    /** Whether nothing was written, here or in another branch. */
    boolean isUntouched();
}
