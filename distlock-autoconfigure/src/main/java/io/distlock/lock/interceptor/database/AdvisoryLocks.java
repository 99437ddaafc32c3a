package io.distlock.lock.interceptor.database;

import io.distlock.diagnostics.Problems;
import io.distlock.jdbc.DatabaseProduct;
import io.distlock.jdbc.DriverConnection;
import io.distlock.lock.LockStoreException;
import io.distlock.lock.engine.Acquisition;
import io.distlock.spring.ActiveSynchronizations;
import io.distlock.spring.DeferredCommit;
import io.distlock.spring.jdbc.DataSourceKind;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Makes a writing transaction under an exclusive lock also hold an advisory lock of its database. If a pause or a failover gives a lock two
 * holders, their transactions then still run one after the other. Thread-safe.
 */
public final class AdvisoryLocks {

    /** PostgreSQL's default share of its lock table for one transaction. */
    public static final int KEYS_MAX = 64;

    /** PostgreSQL's state for a statement in a failed transaction, which stores nothing and so needs no protection. */
    static final String ABORTED = "25P02";

    final String keyPrefix;
    final Duration waitTime;
    final AdvisorySupport support;

    /** The data sources on which a manager has begun a transaction. JTA binds no connection when it begins one. */
    private final Map<Object, DataSourceKind> dataSources = new ConcurrentHashMap<>();

    /** The quotas of each distributed transaction, by database. */
    private final Map<DeferredCommit, Map<String, BranchQuota>> quotas =
            Collections.synchronizedMap(new WeakHashMap<>());

    /** @param waitTime applies if the request of a lock has an unlimited wait */
    public AdvisoryLocks(String keyPrefix, Duration waitTime, Problems problems, LongSupplier nanoTime) {
        this.keyPrefix = keyPrefix;
        this.waitTime = waitTime;
        this.support = new AdvisorySupport(problems, nanoTime);
    }

    /** Learns the data source of a transaction that has just begun, and returns it. */
    public @Nullable Object begun(DefaultTransactionStatus status) {
        if (status.getTransaction() instanceof JdbcTransactionObjectSupport jdbc && jdbc.hasConnectionHolder()) {
            for (var bound : TransactionSynchronizationManager.getResourceMap().entrySet()) {
                if (bound.getKey() instanceof DataSource source
                        && jdbc.getConnectionHolder().equals(bound.getValue())) {
                    if (!dataSources.containsKey(source)) {
                        dataSources.put(source, DataSourceKind.of(source));
                    }
                    if (dataSources.size() > 1
                            && status.getSuspendedResources() != null
                            && status.isNewSynchronization()
                            && DeferredCommit.joining().isEmpty()) {
                        TransactionSynchronizationManager.registerSynchronization(new Inner(source));
                    }
                    return source;
                }
            }
        }
        return null;
    }

    /** Takes the locks in the transactions that keep them: the innermost one, or all that join a distributed one. */
    public void take(List<Acquisition> acquisitions) {
        Inner inner = dataSources.size() > 1 ? ActiveSynchronizations.find(Inner.class, any -> true) : null;
        (inner == null ? dataSources.keySet() : List.of(inner.dataSource()))
                .forEach(dataSource -> take(dataSource, acquisitions));
    }

    /**
     * Takes the locks in the transaction of one data source.
     *
     * @return whether no transaction of one of the acquisitions has had such a lock before
     * @throws io.distlock.lock.LockNotAcquiredException if the transaction of another holder is still open
     */
    public boolean take(Object dataSource, List<Acquisition> acquisitions) {
        List<Acquisition> wanted =
                acquisitions.stream().filter(Acquisition::needsAdvisoryLock).toList();
        if (wanted.isEmpty()
                || !TransactionSynchronizationManager.isSynchronizationActive()
                || !(TransactionSynchronizationManager.getResource(dataSource) instanceof ConnectionHolder holder)
                || holder.getConnectionHandle() == null) {
            return false;
        }
        try {
            AdvisoryTransaction transaction = transactionOf(dataSource, holder);
            return transaction != null && transaction.take(wanted);
        } catch (SQLException e) {
            if (ABORTED.equals(e.getSQLState())) {
                return false;
            }
            throw new LockStoreException(
                    "Cannot take the advisory lock for '%s': %s"
                            .formatted(wanted.get(0).key(), e.getMessage()),
                    e);
        }
    }

    /** Null unless the thread's work joins a distributed transaction. */
    @Nullable
    BranchQuota quotaOf(String database) {
        return DeferredCommit.joining()
                .map(commit -> quotas.computeIfAbsent(commit, any -> new ConcurrentHashMap<>())
                        .computeIfAbsent(database, any -> new BranchQuota()))
                .orElse(null);
    }

    private @Nullable AdvisoryTransaction transactionOf(Object dataSource, ConnectionHolder holder)
            throws SQLException {
        AdvisoryTransaction present = AdvisoryTransaction.of(holder);
        if (present != null) {
            return present;
        }
        BoundConnection bound = new BoundConnection(holder);
        if (dataSources.get(dataSource) != DataSourceKind.FIXED && !bound.isOpen()) {
            return null;
        }
        Connection connection = holder.getConnection();
        DatabaseProduct product = DatabaseProduct.of(connection);
        // MySQL's lock belongs to the session, so the thread must be able to release it after the commit.
        boolean isMySql = product == DatabaseProduct.MYSQL
                && bound.outlastsCommit()
                && DeferredCommit.joining().isEmpty();
        if (connection.getAutoCommit() || !(isMySql || product == DatabaseProduct.POSTGRESQL)) {
            return null;
        }
        if (!DriverConnection.isOneSession(connection)) {
            support.warn(
                    "its connections do not lead to one session of a known driver, as with sharding or load balancing");
            if (isMySql) {
                return null; // the release could go to another session, whereas PostgreSQL's lock ends with its
                // transaction
            }
        }
        String database = connection.getMetaData().getURL() + " " + System.identityHashCode(dataSource);
        AdvisoryTransaction first = new AdvisoryTransaction(this, holder, database, isMySql);
        TransactionSynchronizationManager.registerSynchronization(first);
        return first;
    }

    /** Marks a transaction inside that of another data source, whose connection stays bound. */
    private record Inner(Object dataSource) implements TransactionSynchronization {}
}
