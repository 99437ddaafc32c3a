package io.distlock.txn.autoconfigure.joined;

import io.distlock.txn.xa.joined.StatementObserver;
import java.util.Collection;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.DefaultTransactionStatus;

/** A {@link StatementObserver} that also sees what Spring's transaction managers do. Only {@link #beforeLocalCommit} may throw. */
interface LocalTransactionObserver extends StatementObserver {

    /** A {@code @DistributedTransaction} method has begun its synchronization. */
    default void enteredDistributed() {}

    /** A manager is about to look for its transaction. */
    default void beforeTransactionLookup() {}

    /** Spring is about to look for the connection of this pool on the thread. */
    default void beforeConnectionLookup(Object pool) {}

    /** A statement is about to be created. Spring's holders of earlier statements are still on the thread. */
    default void beforeStatementCreation() {}

    /** A manager is about to commit a joined transaction. */
    default void beforeLocalCommit(DefaultTransactionStatus status, String manager) {}

    /** A joined transaction has committed, and its callbacks are about to be deferred. */
    default void localCommitted(DefaultTransactionStatus status, Collection<TransactionExecutionListener> listeners) {}
}
