package io.distlock.lock.interceptor.database;

import io.distlock.diagnostics.Action;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.LockProblem;
import io.distlock.jdbc.DatabaseProduct;
import io.distlock.jdbc.InnoDbSnapshot;
import io.distlock.lock.LockStoreException;
import io.distlock.spring.DeferredCommit;
import io.distlock.spring.TestTransactions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ConcurrentReferenceHashMap;

/**
 * Rejects a lock whose writing {@code REPEATABLE READ} transaction on MySQL or MariaDB may have an older snapshot. Other databases reject the
 * stale update themselves, so they get a warning, unless the snapshot is ours or the application lists the problem as rejected. So does a
 * connection that does not reveal its state. Thread-safe.
 */
public final class SnapshotCheck {

    private final Problems problems;

    /** The default isolation level of each data source, which costs a query. */
    private final Map<Object, Integer> defaults = new ConcurrentReferenceHashMap<>();

    public SnapshotCheck(Problems problems) {
        this.problems = problems;
    }

    /** Checks the thread's transaction, and then runs our own statements, which must not use a table. */
    public void check(String lockName, Runnable statements) {
        List<Connection> marked = new ArrayList<>();
        if (mayHaveSnapshot(lockName, marked) && !TestTransactions.isActive()) {
            problems.report(LockProblem.INSIDE_SNAPSHOT, lockName);
        }
        statements.run();
        marked.forEach(InnoDbSnapshot::mark);
    }

    private boolean mayHaveSnapshot(String lockName, List<Connection> marked) {
        DeferredCommit joined = DeferredCommit.joining().orElse(null);
        boolean mayHave = joined != null && joined.hasInnoDbSnapshot();
        try {
            for (var resource : Map.copyOf(TransactionSynchronizationManager.getResourceMap())
                    .entrySet()) {
                if (!(resource.getValue() instanceof ConnectionHolder holder)
                        || holder.getConnectionHandle() == null
                        || !new BoundConnection(holder).isOpen()
                        || holder.getConnection().getAutoCommit()) {
                    continue;
                }
                Connection connection = holder.getConnection();
                if (!DatabaseProduct.MYSQL.isBehind(connection)) {
                    if (isRepeatableRead(resource.getKey(), connection)) {
                        // On PostgreSQL, the query for an earlier advisory lock has taken the snapshot.
                        mayHave |= AdvisoryTransaction.of(holder) != null
                                || problems.policy().entries().get(LockProblem.INSIDE_SNAPSHOT.id()) == Action.REJECT;
                        if (!mayHave) {
                            problems.warn(LockProblem.INSIDE_SNAPSHOT, lockName);
                        }
                    }
                } else if (joined == null && InnoDbSnapshot.isMarked(connection)) {
                    marked.add(connection);
                } else if (joined == null && isRepeatableRead(resource.getKey(), connection)) {
                    mayHave |= hasInnoDbSnapshot(lockName, connection);
                }
            }
            return mayHave;
        } catch (SQLException e) {
            if (AdvisoryLocks.ABORTED.equals(e.getSQLState())) {
                return mayHave;
            }
            throw new LockStoreException(
                    "Cannot check the transaction of lock '%s': %s".formatted(lockName, e.getMessage()), e);
        }
    }

    private boolean hasInnoDbSnapshot(String lockName, Connection connection) throws SQLException {
        Optional<Boolean> hasUsedTable = InnoDbSnapshot.hasUsedTable(connection);
        // The targets of a router can have different defaults, so the server confirms the level.
        if (!hasUsedTable.orElse(true)
                || connection.getTransactionIsolation() != Connection.TRANSACTION_REPEATABLE_READ) {
            return false;
        }
        if (hasUsedTable.isEmpty() && !TestTransactions.isActive()) {
            problems.report(LockProblem.UNKNOWN_SNAPSHOT, lockName);
        }
        return hasUsedTable.isPresent();
    }

    private boolean isRepeatableRead(Object dataSource, Connection connection) throws SQLException {
        Integer declared = TransactionSynchronizationManager.getCurrentTransactionIsolationLevel();
        Integer level = declared != null ? declared : defaults.get(dataSource);
        if (level == null) {
            level = connection.getTransactionIsolation();
            defaults.put(dataSource, level);
        }
        return level == Connection.TRANSACTION_REPEATABLE_READ;
    }
}
