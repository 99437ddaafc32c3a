package io.distlock.lock.interceptor.session;

import io.distlock.jdbc.InnoDbSnapshot;
import io.distlock.spring.DeferredCommit;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.EnumSet;
import java.util.Set;
import org.hibernate.LockMode;
import org.hibernate.dialect.MySQLDialect;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.jspecify.annotations.Nullable;

/**
 * Knows whether the plain reads of a session use a snapshot of InnoDB. The first such read of a transaction takes that snapshot, whereas a locking
 * read takes none, and sees the latest commit. Confined to one thread.
 */
final class SnapshotReads {

    private static final Set<LockMode> ROW_LOCKS = EnumSet.of(
            LockMode.PESSIMISTIC_READ,
            LockMode.PESSIMISTIC_WRITE,
            LockMode.PESSIMISTIC_FORCE_INCREMENT,
            LockMode.UPGRADE_NOWAIT,
            LockMode.UPGRADE_SKIPLOCKED);

    /** The state with which Connector/J rejects each statement while it streams a result. */
    static final String STREAMING = "S1000";

    private final SessionImplementor session;
    private long localTransactions;
    private @Nullable Object lockedIn;
    private @Nullable Object askedIn;
    private boolean areRepeatable;

    SnapshotReads(SessionImplementor session) {
        this.session = session;
    }

    /** Whether the database is MySQL or MariaDB. */
    static boolean apply(SessionImplementor session) {
        return session.getJdbcServices().getDialect() instanceof MySQLDialect;
    }

    static boolean hasRowLock(EntityEntry entry) {
        return ROW_LOCKS.contains(entry.getLockMode());
    }

    void transactionCompleted() {
        localTransactions++;
    }

    /** Identifies the transaction of the database, which outlasts local ones in a distributed transaction. */
    Object transaction() {
        DeferredCommit distributed = DeferredCommit.joining().orElse(null);
        return distributed == null ? localTransactions : distributed;
    }

    /** Records that the session may have got a row from a locking read. */
    void readWithLock() {
        if (apply(session)
                && (session.isTransactionInProgress()
                        || DeferredCommit.joining().isPresent())) {
            lockedIn = transaction();
        }
    }

    /** Whether the snapshot can be older than an entity of the session. */
    boolean mayBeOlderThanEntities() {
        return lockedIn != null && lockedIn.equals(transaction()) && areInUse();
    }

    /** Can acquire the session's connection. */
    boolean areInUse() {
        if (!apply(session)) {
            return false;
        }
        boolean isJoining = DeferredCommit.joining().isPresent();
        var logical = session.getJdbcCoordinator().getLogicalConnection();
        if (!isJoining && !session.isTransactionInProgress() && !logical.isPhysicallyConnected()) {
            return false;
        }
        Object transaction = transaction();
        return session.doReturningWork(connection -> {
            try {
                return (isJoining || !connection.getAutoCommit()) && isRepeatable(connection, transaction, isJoining);
            } catch (SQLException e) {
                if (STREAMING.equals(e.getSQLState())) {
                    return true;
                }
                throw e;
            }
        });
    }

    private boolean isRepeatable(Connection connection, Object transaction, boolean isJoining) throws SQLException {
        if (!transaction.equals(askedIn)) {
            boolean isMarked = !isJoining && InnoDbSnapshot.isMarked(connection); // the driver's query clears the mark
            areRepeatable = connection.getTransactionIsolation() >= Connection.TRANSACTION_REPEATABLE_READ;
            askedIn = transaction;
            if (isMarked) {
                InnoDbSnapshot.mark(connection);
            }
        }
        return areRepeatable;
    }
}
