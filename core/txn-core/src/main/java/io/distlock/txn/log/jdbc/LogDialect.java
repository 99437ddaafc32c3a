package io.distlock.txn.log.jdbc;

import io.distlock.jdbc.SqlDialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What only the decision log has to know of a database, on top of {@link SqlDialect}. Pieces of statements call the owner row {@code o}.
 * Stateless.
 */
interface LogDialect {

    /** What it has in common with others. */
    SqlDialect sql();

    /** Locks the owner row against the fence, until the end of the transaction. */
    default String lockToCommit() {
        return sql().forShare("o");
    }

    /** Locks the owner row against removal, and may let the fence pass. */
    default String lockToKeep() {
        return lockToCommit();
    }

    /** A query that precedes a write in the same request and bounds its wait for table locks, which precedes {@link #bounds}. */
    default String writePrefix(long lockMillis) {
        return "";
    }

    /** Whether a JDBC query timeout applies to one statement only. */
    default boolean hasQueryTimeout() {
        return true;
    }

    /**
     * Conditions that are always true, and make the server bound what the statement waits for and flush what it writes.
     *
     * @param lockMillis longest wait for a lock
     */
    default String bounds(long lockMillis) {
        return "";
    }

    /**
     * As {@link #bounds}, and ends a transaction whose client is silent.
     *
     * @param idleMillis longest silence
     */
    default String bounds(long lockMillis, long idleMillis) {
        return "";
    }

    /** A statement with the effect of {@link #bounds(long, long)} on the open transaction, where conditions cannot have it. */
    default Optional<String> transactionBounds(long lockMillis, long idleMillis) {
        return Optional.empty();
    }

    /** The bound on waits for locks, where that is not part of a statement. */
    default Optional<SessionSetting> lockWait(long lockMillis) {
        return Optional.empty();
    }

    /**
     * Columns, with their values, that a decision in the transaction of an initiator has besides, so that {@link SilentInitiators} finds the
     * session. None where the server ends transactions of silent clients, or nobody can.
     *
     * @param idleMillis longest silence
     */
    default Map<String, String> marksOfInitiator(long idleMillis) {
        return Map.of();
    }

    /**
     * Fences all owners whose lease is over, without those that decide just now if the database can skip them.
     *
     * @param bounds of {@link #bounds(long)}
     * @return empty where one statement cannot do that; then {@link Statements#idleOwner} is asked of each
     */
    Optional<String> fenceLapsed(String tablePrefix, String bounds);

    /**
     * Makes one request of an INSERT and of the COMMIT after it, which is skipped where the INSERT fails.
     *
     * @return empty if the database, or its driver, cannot do that
     */
    default Optional<String> withCommit(String insert) {
        return Optional.empty();
    }

    /**
     * A query that locks one owner row, and thereby waits until a synchronous standby has every earlier commit.
     *
     * @param bounds of {@link #bounds(long)}
     * @return empty if a commit cannot be seen before it is replicated
     */
    default Optional<String> awaitStandby(String tablePrefix, String bounds) {
        return Optional.empty();
    }

    /** Whether many numbers can be one parameter, an array. */
    default boolean hasArrays() {
        return false;
    }

    /** What the settings of the server endanger, each in a sentence for the log of the application. Asks the server. */
    default List<String> warnings(Connection connection) throws SQLException {
        return List.of();
    }

    /**
     * The dialect of what is behind a connection.
     *
     * @throws io.distlock.jdbc.UnsupportedDatabaseException if it is none of those that the log has been tested on
     */
    static LogDialect of(Connection connection) throws SQLException {
        SqlDialect sql = SqlDialect.of(connection);
        return switch (sql.platform()) {
            case "postgresql" ->
                FilteredPostgresLogDialect.isNeeded(connection)
                        ? new FilteredPostgresLogDialect(sql)
                        : new PostgresLogDialect(sql);
            case "mysql" -> new MySqlLogDialect(sql);
            case "h2" -> new H2LogDialect(sql);
            default -> throw new IllegalStateException("The decision log has no statements for " + sql.platform());
        };
    }
}
