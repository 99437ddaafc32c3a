package io.distlock.txn.autoconfigure.database;

import io.distlock.jdbc.SynchronousStandby;
import io.distlock.txn.tcc.LocalTransactionException;
import java.sql.Connection;
import java.sql.SQLException;
import org.springframework.transaction.support.TransactionSynchronization;

/** Fails a commit whose wait for a synchronous standby was cancelled. Confined to the thread of its transaction. */
public final class ReplicationCheck implements TransactionSynchronization {

    private final Connection connection;

    public ReplicationCheck(Connection connection) {
        this.connection = connection;
    }

    @Override
    public void afterCommit() {
        try {
            SynchronousStandby.requireConfirmed(connection);
        } catch (SQLException e) {
            throw new LocalTransactionException(String.valueOf(e.getMessage()), e);
        }
    }
}
