package io.distlock.txn.autoconfigure.local;

import io.distlock.txn.autoconfigure.database.JoinedWorkLimit;
import io.distlock.txn.autoconfigure.database.ReplicationCheck;
import io.distlock.txn.autoconfigure.manager.LockWaitLimit;
import io.distlock.txn.autoconfigure.synchronization.SavedSynchronizations;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * A manager of local transactions whose work can join distributed ones. Thread-safe.
 *
 * @param name of its bean
 * @param limit of how much of its work may be in distributed transactions at once
 */
record LocalTransactionManager(
        String name,
        PlatformTransactionManager delegate,
        DataSource dataSource,
        JoinedWorkLimit limit,
        Supplier<LockWaitLimit> lockWait,
        ReplicationCheck replication) {

    /** Whether it manages nothing but a JDBC connection. */
    boolean isJdbc() {
        return delegate instanceof DataSourceTransactionManager;
    }

    /** Whether each sees the transactions of the other, and can suspend them. */
    boolean hasResourceOf(LocalTransactionManager other) {
        return delegate instanceof ResourceTransactionManager own
                && other.delegate instanceof ResourceTransactionManager others
                && own.getResourceFactory().equals(others.getResourceFactory());
    }

    /** Returns the connection or session holder that the thread has for this manager, if any. */
    @Nullable
    Object boundResource() {
        return TransactionSynchronizationManager.getResource(
                delegate instanceof ResourceTransactionManager own ? own.getResourceFactory() : dataSource);
    }

    /** Begins a transaction of its own, which owns no synchronization. */
    TransactionStatus begin(TransactionDefinition definition) {
        SavedSynchronizations ours = SavedSynchronizations.save();
        try {
            return delegate.getTransaction(definition);
        } finally {
            ours.restore();
        }
    }

    /** Ends such a transaction, and notifies only the given synchronizations. */
    void end(TransactionStatus status, boolean commit, TransactionSynchronization... synchronizations) {
        SavedSynchronizations ours = SavedSynchronizations.save();
        if (status instanceof DefaultTransactionStatus own && own.isNewSynchronization()) {
            TransactionSynchronizationManager.initSynchronization(); // which it is going to trigger and to clear
            Stream.of(synchronizations).forEach(TransactionSynchronizationManager::registerSynchronization);
        }
        try {
            if (commit) {
                delegate.commit(status);
            } else {
                delegate.rollback(status);
            }
        } finally {
            ours.restore();
        }
    }
}
