package io.distlock.lock.jdbc;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.postgresql.PGConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a pooler such as PgBouncer in front of PostgreSQL, without changing the session. A pooler gives the driver a process ID of its own
 * for cancellations. This does not reveal its mode. Only loaded if the {@linkplain PostgresDriver driver is present}. Stateless.
 */
final class Pooler {

    private static final Logger log = LoggerFactory.getLogger(Pooler.class);

    private Pooler() {}

    static boolean isBehind(Connection connection) throws SQLException {
        int announced = connection.unwrap(PGConnection.class).getBackendPID();
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT pg_backend_pid()")) {
            return row.next() && row.getLong(1) != announced;
        }
    }

    /** Logs what a pooler means for locks, if there is one. */
    static void report(Connection connection) {
        try {
            if (!isBehind(connection)) {
                return;
            }
            log.info("PostgreSQL is behind a pooler such as PgBouncer, so waiting calls poll instead of using LISTEN");
            if (connection.unwrap(PGConnection.class).getPrepareThreshold() != 0) {
                log.warn(
                        "PostgreSQL is behind a pooler, and the driver prepares statements on the server. In transaction mode,"
                                + " add prepareThreshold=0 to the JDBC URL, unless the pooler supports prepared statements"
                                + " (PgBouncer 1.21 or later with max_prepared_statements)");
            }
        } catch (SQLException e) {
            log.debug("Cannot determine whether PostgreSQL is behind a pooler", e);
        }
    }
}
