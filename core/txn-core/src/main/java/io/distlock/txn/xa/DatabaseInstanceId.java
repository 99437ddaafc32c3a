package io.distlock.txn.xa;

import io.distlock.jdbc.DatabaseProduct;
import io.distlock.jdbc.ReplicaCheck;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Identifies a database on a running server, whichever address or role reaches it. Unlike {@link BranchScope}, it distinguishes copies and
 * databases of the same name on different servers, and it may change with a restart. A PostgreSQL schema counts as a database, because
 * services often have one each. Stateless.
 */
final class DatabaseInstanceId {

    private static final Logger log = LoggerFactory.getLogger(DatabaseInstanceId.class);

    private static final String MYSQL_SERVER =
            "SHOW VARIABLES WHERE Variable_name IN ('hostname', 'port', 'server_id', 'server_uid', 'server_uuid')";

    private DatabaseInstanceId() {}

    /** Returns a digest, which reveals no address to other services. */
    static String of(Connection connection) throws SQLException {
        return digest(describe(connection));
    }

    static String digest(String description) {
        UUID digest = UUID.nameUUIDFromBytes(description.getBytes(StandardCharsets.UTF_8));
        return Long.toHexString(digest.getLeastSignificantBits());
    }

    /** Identifies the running server of PostgreSQL, MySQL or MariaDB; empty for other products, and if the server does not tell. */
    static Optional<String> serverOf(Connection connection) {
        try {
            List<String> values = List.of();
            if (DatabaseProduct.POSTGRESQL.isBehind(connection)) {
                values = values(
                        connection,
                        "SELECT extract(epoch FROM pg_postmaster_start_time())" + ReplicaCheck.ROUTED_AS_WRITE,
                        1);
            } else if (DatabaseProduct.MYSQL.isBehind(connection)) {
                values = values(connection, MYSQL_SERVER, 2);
            }
            return values.isEmpty() ? Optional.empty() : Optional.of(values.toString());
        } catch (SQLException e) {
            log.debug("The server does not identify itself", e);
            return Optional.empty();
        }
    }

    private static String describe(Connection connection) throws SQLException {
        DatabaseMetaData database = connection.getMetaData();

        try {
            if (DatabaseProduct.POSTGRESQL.isBehind(connection)) {
                return connection.getCatalog()
                        + values(
                                connection,
                                "SELECT concat(extract(epoch FROM pg_postmaster_start_time()), ' ', current_schema())"
                                        + ReplicaCheck.ROUTED_AS_WRITE,
                                1);
            }
            if (DatabaseProduct.MYSQL.isBehind(connection)) {
                return connection.getCatalog() + values(connection, MYSQL_SERVER, 2);
            }
        } catch (SQLException e) {
            log.debug("The server does not identify itself, so its URL identifies the database", e);
        }
        String url = String.valueOf(database.getURL());
        return url
                + database.getUserName()
                + (url.contains(":mem:") ? ProcessHandle.current().pid() : 0);
    }

    private static List<String> values(Connection connection, String query, int column) throws SQLException {
        List<String> values = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            while (rows.next()) {
                values.add(String.valueOf(rows.getString(column)));
            }
        }
        return values;
    }
}
