package io.distlock.txn.autoconfigure.database;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.DatabaseProblem;
import io.distlock.jdbc.DatabaseProduct;
import io.distlock.jdbc.DriverConnection;
import io.distlock.jdbc.ReplicaCheck;
import io.distlock.jdbc.Sql;
import io.distlock.jdbc.SynchronousStandby;
import io.distlock.txn.tcc.LocalTransactionException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;

/** Fails the commits of one transaction manager whose wait for a synchronous standby was cancelled. Thread-safe. */
public final class ReplicationCheck {

    private static final Log logger = LogFactory.getLog(ReplicationCheck.class);

    private final Problems problems;
    private final String manager;
    private final DataSource dataSource;
    private final AtomicBoolean hasInspected = new AtomicBoolean();

    public ReplicationCheck(String manager, DataSource dataSource, Problems problems) {
        this.problems = problems;
        this.manager = manager;
        this.dataSource = dataSource;
    }

    /** Rejects a manager whose commits cannot be checked. Asks the database only about such a manager. */
    public void checkAtStartup(PlatformTransactionManager transactions) {
        if (HibernateSessions.releasesConnectionAtCommit(transactions) && hasStandby()) {
            problems.reportAtStartup(DatabaseProblem.CONNECTION_RELEASED_EARLY, manager);
        }
    }

    /** Returns the check of the transaction that is open on this connection. */
    public TransactionSynchronization of(Connection connection) {
        return new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                requireConfirmed(connection);
            }
        };
    }

    private void requireConfirmed(Connection connection) {
        try {
            if (!connection.isClosed()) {
                SynchronousStandby.requireConfirmed(connection);
            } else if (!hasInspected.getAndSet(true) && hasStandby()) {
                problems.warn(DatabaseProblem.CONNECTION_RELEASED_EARLY, manager); // too late to reject
            }
        } catch (SQLException e) {
            throw new LocalTransactionException(String.valueOf(e.getMessage()), e);
        }
    }

    private boolean hasStandby() {
        try (Connection connection = dataSource.getConnection()) {
            if (!DatabaseProduct.POSTGRESQL.isBehind(connection)) {
                return false;
            }
            boolean isConfigured = Sql.isTrue(
                    DriverConnection.of(connection),
                    "SELECT " + SynchronousStandby.IS_CONFIGURED + ReplicaCheck.ROUTED_AS_WRITE);
            if (!connection.getAutoCommit()) {
                connection.rollback(); // the pool has not seen the query
            }
            return isConfigured;
        } catch (SQLException e) {
            logger.debug("Cannot determine whether the database has a synchronous standby", e);
            hasInspected.set(false);
            return false;
        }
    }
}
