package io.distlock.txn.xa;

import io.distlock.jdbc.DatabaseProduct;
import io.distlock.jdbc.ReplicaCheck;
import io.distlock.jdbc.Sql;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * Identifies the database of a connection in a way that survives a failover, and does not depend on poolers, addresses or roles. That is the
 * name of the database and, on PostgreSQL, the system identifier that a primary shares with its standbys. MySQL has no such identifier.
 * Stateless.
 */
final class BranchScope {

    private BranchScope() {}

    static String of(Connection connection) throws SQLException {
        if (!DatabaseProduct.POSTGRESQL.isBehind(connection)) {
            return String.valueOf(connection.getCatalog());
        }
        try {
            return String.valueOf(Sql.text(
                    connection, "SELECT system_identifier || '/' || current_database() FROM pg_control_system()", 1));
        } catch (SQLException e) {
            if (!ReplicaCheck.isUnavailableFunction(e)) {
                throw e;
            }
            return String.valueOf(connection.getCatalog());
        }
    }
}
