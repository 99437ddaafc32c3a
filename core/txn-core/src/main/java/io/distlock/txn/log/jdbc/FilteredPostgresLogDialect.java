package io.distlock.txn.log.jdbc;

import io.distlock.jdbc.SqlDialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/**
 * PostgreSQL behind an SQL filter such as Druid's wall, which rejects {@code set_config} in conditions, most locking clauses and multiple
 * statements in one request. Each write is an explicit transaction that sets its timeouts first, at the cost of two more round trips.
 */
record FilteredPostgresLogDialect(SqlDialect sql) implements LogDialect {

    /** Uses the constructs of {@link PostgresLogDialect}. It is prepared in the driver and never executed. */
    private static final String PROBE =
            "SELECT 1 FROM distlock_filter_probe o WHERE set_config('lock_timeout', '0', true) IS NOT NULL FOR KEY SHARE OF o; COMMIT";

    static boolean isNeeded(Connection connection) throws SQLException {
        try {
            connection.prepareStatement(PROBE).close();
            return false;
        } catch (SQLException e) {
            if (connection.isClosed()) {
                throw e;
            }
            return true;
        }
    }

    @Override
    public String lockToCommit() {
        return "FOR SHARE";
    }

    @Override
    public Optional<String> awaitStandby(String tablePrefix, String bounds) {
        return Optional.of(
                "SELECT 1 FROM %sowner o WHERE o.incarnation = ?%s %s".formatted(tablePrefix, bounds, lockToKeep()));
    }

    @Override
    public boolean hasArrays() {
        return true;
    }

    @Override
    public Optional<String> transactionBounds(long lockMillis, long idleMillis) {
        return Optional.of(
                """
                SELECT set_config('lock_timeout', '%s', true), set_config('idle_in_transaction_session_timeout', '%s', true),
                set_config('synchronous_commit', replace(current_setting('synchronous_commit'), 'off', 'on'), true)"""
                        .formatted(lockMillis, idleMillis));
    }

    @Override
    public Optional<String> fenceLapsed(String tablePrefix, String bounds) {
        return Optional.empty();
    }
}
