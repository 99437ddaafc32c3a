package io.distlock.jdbc;

import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.util.concurrent.TimeUnit;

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
        long timeoutNanos = TimeUnit.SECONDS.toNanos(write.getQueryTimeout());
        long start = System.nanoTime();
        int count = write.executeUpdate();
        // The server can suppress or translate its warning, so the driver's own cancellation is detected by the time.
        boolean timedOut = timeoutNanos > 0 && System.nanoTime() - start >= timeoutNanos;
        if (count > 0 && (timedOut || wasCancelled(write))) {
            throw new SQLException(
                    "the write timed out or was cancelled before the database confirmed it, so its outcome is unknown;"
                            + " if the database has a synchronous standby, check that it is connected",
                    COMPLETION_UNKNOWN);
        }
        return count;
    }

    /** Detects a cancellation by an administrator. The warning has no SQLSTATE of its own. */
    private static boolean wasCancelled(PreparedStatement write) throws SQLException {
        if (!write.getConnection().getMetaData().getDatabaseProductName().equals("PostgreSQL")) {
            return false; // reading warnings can cost a round trip on MySQL
        }
        for (SQLWarning warning = write.getWarnings(); warning != null; warning = warning.getNextWarning()) {
            if (String.valueOf(warning.getMessage()).contains("wait for synchronous replication")) {
                return true;
            }
        }
        return false;
    }
}
