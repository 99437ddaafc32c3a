package io.distlock.txn.xa;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * Identifies the database of a connection in a way that survives a failover, and does not depend on poolers, addresses or roles. That is the
 * name of the database and, on PostgreSQL, the system identifier that a primary shares with its standbys. MySQL has no such identifier.
 * Stateless.
 */
final class BranchScope {

    private static final int MYSQL_UNKNOWN_VARIABLE = 1193;

    private BranchScope() {}

    static String of(Connection connection) throws SQLException {
        if (!isPostgres(connection)) {
            return String.valueOf(connection.getCatalog());
        }
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(
                        "SELECT system_identifier || '/' || current_database() FROM pg_control_system()")) {
            row.next();
            return String.valueOf(row.getString(1));
        } catch (SQLException e) {
            if (!isUnavailableFunction(e)) {
                throw e;
            }
            return String.valueOf(connection.getCatalog());
        }
    }

    static boolean isPostgres(Connection connection) throws SQLException {
        return "PostgreSQL".equals(connection.getMetaData().getDatabaseProductName());
    }

    /** Whether the server is a read-only replica. It has the identity of its primary, but may not list what is prepared there. */
    static boolean isReplica(Connection connection) throws SQLException {
        return switch (connection.getMetaData().getDatabaseProductName()) {
            case "PostgreSQL" -> isTrue(connection, "SELECT pg_is_in_recovery()");
            // As text, because newer versions of MariaDB have named values. The locking clause makes a proxy that
            // splits reads from writes choose the server that also gets the XA statements.
            case "MySQL", "MariaDB" ->
                isTrue(
                        connection,
                        "SELECT CONCAT(@@read_only) NOT IN ('0', 'OFF') OR @@innodb_read_only FROM DUAL FOR UPDATE");
            default -> false;
        };
    }

    private static boolean isTrue(Connection connection, String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            return row.next() && row.getBoolean(1);
        } catch (SQLException e) {
            if (!isUnavailableFunction(e) && e.getErrorCode() != MYSQL_UNKNOWN_VARIABLE) {
                throw e;
            }
            return false;
        }
    }

    /** A compatible product can lack the function (classes 42, 0A and XX), and an administrator can revoke it (class 42). */
    private static boolean isUnavailableFunction(SQLException failure) {
        return String.valueOf(failure.getSQLState()).matches("(42|0A|XX).*");
    }
}
