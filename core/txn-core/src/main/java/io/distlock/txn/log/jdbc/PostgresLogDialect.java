package io.distlock.txn.log.jdbc;

import io.distlock.jdbc.SqlDialect;
import java.util.Optional;

/** The settings that PostgreSQL is given are local: they end with the transaction, which a pooled connection outlives. */
class PostgresLogDialect implements LogDialect {

    private final SqlDialect sql;

    PostgresLogDialect(SqlDialect sql) {
        this.sql = sql;
    }

    @Override
    public SqlDialect sql() {
        return sql;
    }

    // The lock of the foreign key. It would let the fence pass, so a commit takes the stronger default lock.
    @Override
    public String lockToKeep() {
        return "FOR KEY SHARE OF o";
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
    public Optional<String> fenceLapsed(String tablePrefix, String bounds) {
        return Optional.of(
                """
                UPDATE %1$sowner SET fenced = TRUE WHERE NOT fenced AND incarnation IN (
                    SELECT o.incarnation FROM %1$sowner o JOIN %1$slease l ON l.incarnation = o.incarnation
                    WHERE NOT o.fenced AND l.lease_until < %2$s FOR NO KEY UPDATE OF o SKIP LOCKED)%3$s"""
                        .formatted(tablePrefix, sql.now(), bounds));
    }

    // A query timeout is unsafe here: cancelling the wait for a synchronous standby
    // reports an unreplicated commit as successful.
    @Override
    public String writePrefix(long lockMillis) {
        return "SELECT " + setting("lock_timeout", "'" + lockMillis + "'") + "; ";
    }

    // Sent together, and skipped by the server from the first error on.
    @Override
    public Optional<String> withCommit(String insert) {
        return Optional.of(insert + "; COMMIT");
    }

    // The conditions are tested when the row is read, which is before it is locked, so the time-out counts for this
    // very lock.
    // Many a database is set to answer before it has flushed; a decision must not be lost in a crash.
    @Override
    public String bounds(long lockMillis) {
        return " AND " + setting("lock_timeout", "'" + lockMillis + "'")
                + " AND (current_setting('synchronous_commit') <> 'off' OR "
                + setting("synchronous_commit", "'on'") + ")";
    }

    @Override
    public String bounds(long lockMillis, long idleMillis) {
        return bounds(lockMillis) + " AND " + setting("idle_in_transaction_session_timeout", "'" + idleMillis + "'");
    }

    private static String setting(String name, String value) {
        return "set_config('" + name + "', " + value + ", true) IS NOT NULL";
    }
}
