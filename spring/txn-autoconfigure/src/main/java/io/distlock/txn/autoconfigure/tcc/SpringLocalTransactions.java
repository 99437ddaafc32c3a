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
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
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

    private static final String ROLLED_BACK = "A local transaction of '%s' has rolled back: %s";

    /** The innermost of these transactions. */
    private static final ThreadLocal<@Nullable TransactionStatus> RUNNING = new ThreadLocal<>();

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
    public void verifySearchPath(Connection connection) throws SQLException {
        if (home != null) {
            home.requireSearchPath(connection);
        }
    }

    @Override
    public void verifyTenant() {
        if (home != null) {
            home.requireTenant();
        }
    }

    /** Fails as the commit would. A JDBC manager is left alone, because an EntityManager that only reads cannot flush in its transaction. */
    @Override
    public void flush() {
        TransactionStatus status = RUNNING.get();
        if (status == null
                || DataSourceTransactionManager.class.isAssignableFrom(AopProxyUtils.ultimateTargetClass(manager))) {
            return;
        }
        try {
            status.flush();
        } catch (RuntimeException e) {
            throw new LocalTransactionException(ROLLED_BACK.formatted(name, e.getMessage()), e);
        }
    }

    @Override
    public <T extends @Nullable Object> T inTransactionOnExistingRow(LocalWork<T> work) throws Exception {
        return execute(work);
    }

    private <T extends @Nullable Object> T execute(LocalWork<T> work) throws Exception {
        TransactionStatus status = begin();
        TransactionStatus outer = RUNNING.get();
        RUNNING.set(status);
        T result;
        try {
            result = run(work);
        } catch (Throwable t) {
            rollback(status, t);
            throw t;
        } finally {
            if (outer == null) {
                RUNNING.remove();
            } else {
                RUNNING.set(outer);
            }
        }
        try {
            manager.commit(status);
        } catch (RuntimeException e) {
            String problem = CommitFailure.meansRollback(e)
                    ? ROLLED_BACK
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
