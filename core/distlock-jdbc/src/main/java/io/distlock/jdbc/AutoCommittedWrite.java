package io.distlock.jdbc;

import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Executes a write in auto-commit mode without mistaking a cancelled commit for a replicated one. If PostgreSQL receives a cancellation
 * while a commit waits for a synchronous standby, it ends the wait with a warning and reports success ({@code SyncRepWaitForLSN}). The
 * standby may then be promoted without the write. Stateless.
 */
public final class AutoCommittedWrite {

    private static final String COMPLETION_UNKNOWN = "40003";

    private AutoCommittedWrite() {}

    /**
     * Executes the statement and returns its update count.
     *
     * @throws SQLException with SQLSTATE 40003 if rows were written but the statement may have been cancelled
     */
    public static int execute(PreparedStatement write) throws SQLException {
        long start = System.nanoTime();
        int count = write.executeUpdate();
        if (count > 0) {
            requireConfirmed(write, start);
        }
        return count;
    }

    /**
     * Executes a query that locks rows. PostgreSQL logs row locks, so the query waits until the standby has every earlier commit.
     *
     * @throws SQLException with SQLSTATE 40003 if the statement may have been cancelled
     */
    public static void lock(PreparedStatement query) throws SQLException {
        long start = System.nanoTime();
        query.execute();
        requireConfirmed(query, start);
    }

    /**
     * Checks the warnings of a PostgreSQL commit for a cancellation, such as that of an administrator.
     *
     * @throws SQLException with SQLSTATE 40003 if the wait for the standby was cancelled
     */
    public static void requireNotCancelled(@Nullable SQLWarning warnings) throws SQLException {
        for (SQLWarning warning = warnings; warning != null; warning = warning.getNextWarning()) {
            if (isCancellation(warning)) {
                throw unknown();
            }
        }
    }

    /**
     * Checks a statement that has just committed.
     *
     * @param startNanos when it was sent, by {@link System#nanoTime}
     * @throws SQLException with SQLSTATE 40003 if it may have been cancelled
     */
    public static void requireConfirmed(Statement statement, long startNanos) throws SQLException {
        long timeoutNanos = TimeUnit.SECONDS.toNanos(statement.getQueryTimeout());
        // The server can suppress its warning, so the driver's own cancellation is detected by the time.
        if (timeoutNanos > 0 && System.nanoTime() - startNanos >= timeoutNanos) {
            throw unknown();
        }
        // Reading warnings can cost a round trip on MySQL.
        if (DatabaseProduct.POSTGRESQL.isBehind(statement.getConnection())) {
            requireNotCancelled(statement.getWarnings());
        }
    }

    /** The warning has no SQLSTATE of its own, and its text may be translated. The driver is optional, hence the reflection. */
    private static boolean isCancellation(SQLWarning warning) {
        try {
            Object details =
                    warning.getClass().getMethod("getServerErrorMessage").invoke(warning);
            return "SyncRepWaitForLSN"
                    .equals(details.getClass().getMethod("getRoutine").invoke(details));
        } catch (ReflectiveOperationException e) {
            return String.valueOf(warning.getMessage()).contains("wait for synchronous replication");
        }
    }

    private static SQLException unknown() {
        return new SQLException(
                "the write timed out or was cancelled before the database confirmed it, so its outcome is unknown;"
                        + " if the database has a synchronous standby, check that it is connected",
                COMPLETION_UNKNOWN);
    }
}
