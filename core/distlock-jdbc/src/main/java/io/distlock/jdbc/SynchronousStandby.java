package io.distlock.jdbc;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Waits for the synchronous standby of a PostgreSQL database. A commit whose wait was cancelled, or whose session was terminated, is visible
 * on the primary although the standby may lack it ({@code SyncRepWaitForLSN}). Thread-safe.
 */
public final class SynchronousStandby {

    /** A condition that is true on PostgreSQL if commits wait for a standby. */
    public static final String IS_CONFIGURED = "coalesce(current_setting('synchronous_standby_names', true), '') <> ''";

    private static final Logger logger = System.getLogger(SynchronousStandby.class.getName());

    /** Only a commit that has written waits. This write needs no table, leaves nothing behind, and is invisible to logical decoding. */
    private static final String WRITE = "SELECT lo_unlink(lo_create(0))";

    /** A backend keeps waiting after its client has gone, so the wait is cancelled before a network timeout. */
    private static final int WAIT_SECONDS = 10;

    private static final String INSUFFICIENT_PRIVILEGE = "42501";

    private final AtomicBoolean hasWarned = new AtomicBoolean();
    private final AtomicBoolean hasReportedHiding = new AtomicBoolean();

    /**
     * Returns once the standby has every commit that is visible now. Fails on a standby. The connection must be to PostgreSQL, and in
     * auto-commit mode.
     */
    public void await(Connection connection) throws SQLException {
        try {
            write(connection);
        } catch (SQLException e) {
            if (!INSUFFICIENT_PRIVILEGE.equals(e.getSQLState())) {
                throw e;
            }
            if (!hasWarned.getAndSet(true)) {
                logger.log(
                        Level.WARNING,
                        "Cannot verify that the synchronous standby has a commit, so a failover can split a transaction."
                                + " Grant EXECUTE on lo_create(oid) and lo_unlink(oid) to the role of the application");
            }
        }
    }

    /**
     * Checks the commit that a connection has just made.
     *
     * @throws SQLException with SQLSTATE 40003 if its wait for the standby was cancelled
     */
    public static void requireConfirmed(Connection connection) throws SQLException {
        if (!connection.isClosed() && isPostgres(connection)) {
            SQLWarning warnings = connection.getWarnings();
            connection.clearWarnings();
            AutoCommittedWrite.requireNotCancelled(warnings);
        }
    }

    /** Logs a warning, once, if this session would not learn that its wait for a standby was cancelled. */
    public void warnIfCancellationIsHidden(Connection connection) throws SQLException {
        if (hasReportedHiding.get() || !isPostgres(connection)) {
            return;
        }
        String query = "SELECT " + IS_CONFIGURED + " AND current_setting('client_min_messages', true) = 'error'";
        if (Sql.isTrue(connection, query + ReplicaCheck.ROUTED_AS_WRITE) && !hasReportedHiding.getAndSet(true)) {
            logger.log(
                    Level.WARNING,
                    "client_min_messages=error hides that a commit's wait for the synchronous standby was cancelled, so a failover"
                            + " can split a transaction. Set it to warning for the role of the application");
        }
    }

    /** Before a switchover, an administrator may have made transactions read-only by default. */
    private static void write(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.setQueryTimeout(WAIT_SECONDS);
            long start = System.nanoTime();
            try {
                statement.execute("BEGIN READ WRITE; " + WRITE + "; COMMIT");
            } catch (SQLException e) {
                if (!connection.isClosed()) {
                    statement.execute("ROLLBACK");
                }
                throw e;
            }
            AutoCommittedWrite.requireConfirmed(statement, start);
        }
    }

    private static boolean isPostgres(Connection connection) throws SQLException {
        return DatabaseProduct.POSTGRESQL.isBehind(connection);
    }
}
