package io.distlock.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/**
 * Detects on MySQL and MariaDB that the current transaction is no longer the one that was begun. A deadlock or a reconnect rolls a
 * transaction back even if the application ignores the error, and DDL commits it. The next statement then begins a new transaction, which
 * would commit without the earlier work. The mark is a savepoint, which ends with its transaction. It sends no SQL through the pool,
 * because Druid's wall filter rejects savepoint statements. Does nothing on other databases. Immutable.
 */
public final class TransactionMark {

    /** A mark that checks nothing. */
    public static final TransactionMark NONE = new TransactionMark(null);

    private static final String NAME = "distlock_txn";
    private static final int NO_SUCH_SAVEPOINT = 1305;

    private final @Nullable Savepoint savepoint;

    private TransactionMark(@Nullable Savepoint savepoint) {
        this.savepoint = savepoint;
    }

    /** Marks the open transaction, before any work in it. A transaction has at most one mark at a time. */
    public static TransactionMark set(Connection connection) throws SQLException {
        boolean isNeeded = SqlDialect.platformOf(connection).equals("mysql");
        return isNeeded ? new TransactionMark(connection.setSavepoint(NAME)) : NONE;
    }

    /**
     * Checks and removes the mark, immediately before the decision or the commit.
     *
     * @throws SQLException with state 40000 if the mark is gone or cannot be checked; the caller must roll back
     */
    public void require(Connection connection) throws SQLException {
        if (savepoint == null) {
            return;
        }
        // Connector/J before 8.4 ignores releaseSavepoint, and so does MariaDB's driver before 3.5.5 once the
        // transaction has ended.
        try (Statement statement = DriverConnection.of(connection).createStatement()) {
            statement.execute("RELEASE SAVEPOINT " + NAME);
        } catch (SQLException e) {
            String reason = e.getErrorCode() == NO_SUCH_SAVEPOINT
                    ? "The database has ended the transaction while the work was running, after an ignored deadlock or a statement"
                            + " that commits, such as CREATE TABLE or a procedure with its own transaction. Changes committed that way remain: "
                    : "The database session was closed or failed before the commit, so the transaction rolls back: ";
            throw new SQLException(reason + e.getMessage(), "40000", e);
        }
    }
}
