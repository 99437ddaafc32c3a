package io.distlock.txn.autoconfigure.xa;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.JtaProblem;
import io.distlock.txn.xa.XaTransaction;
import io.distlock.txn.xa.XaTransactionManager;
import java.sql.SQLException;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Applies the isolation level of the outermost {@code @Transactional} method of an incoming call. Thread-safe. */
record CalledMethodIsolation(XaTransactionManager transactions, Problems problems) {

    void apply(TransactionDefinition definition, String method) {
        XaTransaction transaction = transactions.current().orElseThrow();
        if (definition.getIsolationLevel() != TransactionDefinition.ISOLATION_DEFAULT
                && transaction.transaction().rollbackCause().isEmpty()) {
            isolate(transaction, definition.getIsolationLevel(), method);
        }
    }

    private void isolate(XaTransaction transaction, int level, String method) {
        transaction.setIsolation(level);
        try {
            if (!transaction.hasConnections()) {
                TransactionSynchronizationManager.setCurrentTransactionIsolationLevel(level);
            } else if (!transaction.isIsolatedAt(level)) {
                problems.report(JtaProblem.ISOLATION_IGNORED, method);
            }
        } catch (SQLException e) {
            throw new CannotCreateTransactionException("Cannot check the isolation level for " + method, e);
        }
    }
}
