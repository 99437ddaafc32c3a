package io.distlock.txn.autoconfigure.tcc;

import io.distlock.diagnostics.Problems;
import io.distlock.jdbc.DatabaseLocation;
import io.distlock.txn.autoconfigure.database.CommitFailure;
import io.distlock.txn.autoconfigure.database.ReplicationCheck;
import io.distlock.txn.autoconfigure.manager.FenceTransactionDefinition;
import io.distlock.txn.tcc.LocalTransactionException;
import io.distlock.txn.tcc.VerifiedTransactions;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Local transactions of a manager of the application. Each is one of its own, apart from the distributed transaction around it, and
 * methods that are transactional with the same manager take part in it. Thread-safe.
 */
final class SpringLocalTransactions implements VerifiedTransactions {

    private final String name;
    private final PlatformTransactionManager manager;
    private final DataSource dataSource;
    private final @Nullable HomeDatabase home;
    private final ReplicationCheck replication;

    /** @param home where all transactions are to be, null if they may be anywhere */
    SpringLocalTransactions(
            String name,
            PlatformTransactionManager manager,
            DataSource dataSource,
            @Nullable HomeDatabase home,
            Problems problems) {
        this.name = name;
        this.manager = manager;
        this.dataSource = dataSource;
        this.home = home;
        this.replication = new ReplicationCheck(name, dataSource, problems);
        replication.checkAtStartup(manager);
    }

    @Override
    public <T extends @Nullable Object> T inTransaction(LocalWork<T> work) throws Exception {
        if (home == null) {
            return execute(work);
        }
        return inUnverifiedTransaction(connection -> {
            verify(connection, DatabaseLocation.of(connection));
            return work.run(connection);
        });
    }

    @Override
    public boolean hasFixedDatabase() {
        return home != null;
    }

    @Override
    public <T extends @Nullable Object> T inUnverifiedTransaction(LocalWork<T> work) throws Exception {
        if (home != null) {
            home.locate();
        }
        return execute(work);
    }

    @Override
    public void verify(Connection connection, DatabaseLocation current) throws SQLException {
        if (home != null) {
            home.require(connection, current);
        }
    }

    @Override
    public <T extends @Nullable Object> T inTransactionOnExistingRow(LocalWork<T> work) throws Exception {
        return execute(work);
    }

    private <T extends @Nullable Object> T execute(LocalWork<T> work) throws Exception {
        TransactionStatus status = begin();
        T result;
        try {
            result = run(work);
        } catch (Throwable t) {
            rollback(status, t);
            throw t;
        }
        try {
            manager.commit(status);
        } catch (RuntimeException e) {
            String problem = CommitFailure.meansRollback(e)
                    ? "A local transaction of '%s' has rolled back: %s"
                    : "The commit outcome of a local transaction of '%s' is unknown: %s";
            throw new LocalTransactionException(problem.formatted(name, e.getMessage()), e);
        }
        return result;
    }

    private TransactionStatus begin() {
        try {
            return manager.getTransaction(new FenceTransactionDefinition());
        } catch (TransactionException e) {
            throw new LocalTransactionException(
                    "A local transaction of '%s' could not begin: %s".formatted(name, e.getMessage()), e);
        }
    }

    private <T extends @Nullable Object> T run(LocalWork<T> work) throws Exception {
        Connection connection = DataSourceUtils.getConnection(dataSource);
        try {
            T result = work.run(connection);
            // Registered last, because its failure would skip the application's later callbacks.
            if (TransactionSynchronizationManager.isSynchronizationActive()) {
                TransactionSynchronizationManager.registerSynchronization(replication.of(connection));
            }
            return result;
        } finally {
            DataSourceUtils.releaseConnection(connection, dataSource);
        }
    }

    private void rollback(TransactionStatus status, Throwable cause) {
        try {
            manager.rollback(status);
        } catch (RuntimeException e) {
            cause.addSuppressed(e);
        }
    }
}
