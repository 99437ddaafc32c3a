package io.distlock.jdbc;

import java.sql.Connection;
import java.sql.SQLException;

/** Asks whether a connection leads to a read-only replica, where the absence of a row or a branch proves nothing. Stateless. */
public final class ReplicaCheck {

    /** As text, because newer versions of MariaDB have named values. Aurora sets only the second variable. */
    public static final String MYSQL_CONDITION = "(CONCAT(@@read_only) NOT IN ('0', 'OFF') OR @@innodb_read_only)";

    /**
     * Ends a query without tables, so that a proxy that splits reads from writes sends it to the server that gets the writes. It locks
     * nothing, and therefore also runs on a replica and in a read-only transaction.
     */
    public static final String ROUTED_AS_WRITE = " FOR UPDATE";

    private static final int MYSQL_UNKNOWN_VARIABLE = 1193;

    private static final int POSTGRES_WITH_SETTING = 14;

    private ReplicaCheck() {}

    /** Returns a condition that is true on a PostgreSQL standby. The setting is preferred, because the function can be revoked. */
    public static String postgresCondition(Connection connection) throws SQLException {
        return connection.getMetaData().getDatabaseMajorVersion() >= POSTGRES_WITH_SETTING
                ? "coalesce(current_setting('in_hot_standby', true), 'off') = 'on'"
                : "pg_is_in_recovery()";
    }

    /** Returns false for other databases, and for compatible products that cannot tell. */
    public static boolean isReplica(Connection connection) throws SQLException {
        return switch (DatabaseProduct.of(connection)) {
            case POSTGRESQL -> isTrue(connection, "SELECT " + postgresCondition(connection) + ROUTED_AS_WRITE);
            case MYSQL -> isTrue(connection, "SELECT " + MYSQL_CONDITION + " FROM DUAL" + ROUTED_AS_WRITE);
            default -> false;
        };
    }

    /** Throws an exception with SQLSTATE 25006 on a replica. */
    public static void requirePrimary(Connection connection) throws SQLException {
        if (isReplica(connection)) {
            throw new SQLException(
                    "The connection leads to a read-only replica, which can lack recent commits", "25006");
        }
    }

    /** A compatible product can lack a function (classes 42, 0A and XX), and an administrator can revoke it (class 42). */
    public static boolean isUnavailableFunction(SQLException failure) {
        return String.valueOf(failure.getSQLState()).matches("(42|0A|XX).*");
    }

    private static boolean isTrue(Connection connection, String query) throws SQLException {
        try {
            return Sql.isTrue(connection, query);
        } catch (SQLException e) {
            if (!isUnavailableFunction(e) && e.getErrorCode() != MYSQL_UNKNOWN_VARIABLE) {
                throw e;
            }
            return false;
        }
    }
}
