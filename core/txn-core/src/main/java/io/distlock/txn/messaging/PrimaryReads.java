package io.distlock.txn.messaging;

import io.distlock.jdbc.ReplicaCheck;
import io.distlock.jdbc.SqlDialect;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * Keeps the relay's queries on the primary. A replica still has rows that were delivered, which would be sent again after later ones.
 *
 * <p>Once a replica has answered, each query runs in a transaction that begins with a locking read. A proxy that splits reads from writes
 * keeps such a transaction on the primary. Thread-safe.
 */
final class PrimaryReads {

    private static final String COLUMN = "is_replica";
    private static final String LOCK_NOTHING = "SELECT 1 FROM distlock_txn_relay WHERE 1 = 0 FOR UPDATE";

    private volatile boolean isBehindProxy;

    @FunctionalInterface
    interface Query<T> {

        T run() throws SQLException;
    }

    /** Returns the column that {@link #requirePrimary} reads. */
    static String column(SqlDialect dialect) {
        String condition =
                switch (dialect.platform()) {
                    case "postgresql" -> "current_setting('transaction_read_only') = 'on'";
                    case "mysql" -> ReplicaCheck.MYSQL_CONDITION;
                    default -> "FALSE";
                };
        return condition + " AS " + COLUMN;
    }

    static void requirePrimary(ResultSet row) throws SQLException {
        if (row.getBoolean(COLUMN)) {
            throw new ReplicaAnswer();
        }
    }

    <T> T read(Connection connection, Query<T> query) throws SQLException {
        if (isBehindProxy) {
            return pinned(connection, query);
        }
        try {
            return query.run();
        } catch (ReplicaAnswer answer) {
            T result = pinned(connection, query); // fails if the connection itself leads to a replica
            isBehindProxy = true;
            return result;
        }
    }

    private static <T> T pinned(Connection connection, Query<T> query) throws SQLException {
        boolean autoCommit = connection.getAutoCommit();
        connection.setAutoCommit(false);
        try (Statement statement = connection.createStatement()) {
            statement.execute(LOCK_NOTHING);
            return query.run();
        } finally {
            if (autoCommit && !connection.isClosed()) {
                connection.rollback();
                connection.setAutoCommit(true);
            }
        }
    }

    private static final class ReplicaAnswer extends SQLException {

        private static final long serialVersionUID = 1L;

        ReplicaAnswer() {
            super(
                    "The query reached a read-only replica. Unless the database is failing over, name a pool that connects only to"
                            + " the primary in distlock.txn.messages.data-source",
                    "25006");
        }
    }
}
