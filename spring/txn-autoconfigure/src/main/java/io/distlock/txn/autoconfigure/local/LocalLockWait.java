package io.distlock.txn.autoconfigure.local;

import io.distlock.txn.Transaction;
import io.distlock.txn.xa.ConnectionLockWait;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.CannotCreateTransactionException;

/**
 * The lock wait limit of a local transaction. It applies from the start, because the application uses its own pool's connection, and
 * nothing intercepts the first statement after a remote call. Confined to the thread of the transaction.
 */
final class LocalLockWait {

    private static final Logger log = LoggerFactory.getLogger(LocalLockWait.class);

    private final Transaction transaction;
    private final Duration limit;
    private final Duration remainingAtStart;
    private final Connection connection;
    private final ConnectionLockWait setting;

    /** Limits the transaction that this thread has just begun in the data source. */
    LocalLockWait(DataSource dataSource, Transaction transaction, Duration limit) {
        this.transaction = transaction;
        this.limit = limit;
        this.remainingAtStart = transaction.remaining();
        this.connection = DataSourceUtils.getConnection(dataSource);
        this.setting = new ConnectionLockWait(connection);
        try {
            setting.limit(limit);
        } catch (SQLException e) {
            throw new CannotCreateTransactionException("Cannot apply distlock.txn.lock-wait: " + e.getMessage(), e);
        } finally {
            DataSourceUtils.releaseConnection(connection, dataSource); // the transaction keeps it open
        }
    }

    void explain(Throwable failure) {
        ConnectionLockWait.explain(
                transaction, limit, remainingAtStart.minus(transaction.remaining()), failure, List.of());
    }

    /** To be called before the local transaction ends. A connection that cannot be restored is aborted, and the transaction rolls back. */
    void restore() {
        try {
            setting.restore();
        } catch (SQLException e) {
            transaction.setRollbackOnly(e);
            try {
                connection.abort(Runnable::run);
            } catch (SQLException closed) {
                log.debug("Cannot abort the connection of transaction {}", transaction.id(), closed);
            }
        }
    }
}
