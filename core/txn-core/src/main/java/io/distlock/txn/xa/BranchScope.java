package io.distlock.txn.xa;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Identifies where a connection finds prepared branches: a database on PostgreSQL, and the whole server on MySQL and MariaDB. It asks the
 * server, because instances can reach one database through different poolers, addresses and roles. Stateless.
 */
final class BranchScope {

    private static final Logger log = LoggerFactory.getLogger(BranchScope.class);

    private BranchScope() {}

    static String of(Connection connection) throws SQLException {
        return switch (connection.getMetaData().getDatabaseProductName()) {
            case "PostgreSQL" ->
                query(connection, "SELECT system_identifier || '/' || current_database() FROM pg_control_system()");
            case "MySQL", "MariaDB" -> query(connection, "SELECT CONCAT(@@hostname, ':', @@port, '/', @@server_id)");
            default -> String.valueOf(connection.getCatalog());
        };
    }

    private static String query(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            row.next();
            return String.valueOf(row.getString(1));
        } catch (SQLException e) {
            log.debug("The server does not report its identity, so only the name of the database identifies it", e);
            return String.valueOf(connection.getCatalog());
        }
    }
}
