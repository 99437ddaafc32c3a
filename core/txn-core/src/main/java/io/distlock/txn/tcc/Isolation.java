package io.distlock.txn.tcc;

import io.distlock.jdbc.SqlDialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

/** Compensates for the isolation level of the application's connections, which the branch table shares. Stateless. */
final class Isolation {

    private static final String TRANSACTION_IN_PROGRESS = "25001";

    private Isolation() {}

    static boolean isMySql(Connection connection) throws SQLException {
        return SqlDialect.platformOf(connection).equals("mysql");
    }

    static boolean hasSharedLocks(Connection connection) throws SQLException {
        return isMySql(connection) || SqlDialect.platformOf(connection).equals("postgresql");
    }

    /** PostgreSQL never reads uncommitted rows, and asking for its level costs a round trip. */
    static boolean readsUncommitted(Connection connection) throws SQLException {
        return !SqlDialect.platformOf(connection).equals("postgresql")
                && connection.getTransactionIsolation() == Connection.TRANSACTION_READ_UNCOMMITTED;
    }

    /**
     * At SERIALIZABLE, InnoDB locks the ranges that it reads, so a scan would wait for every running method and block new ones. Call this
     * before the first statement; it affects one transaction.
     */
    static void avoidReadLocks(Connection connection) throws SQLException {
        if (isMySql(connection) && connection.getTransactionIsolation() == Connection.TRANSACTION_SERIALIZABLE) {
            try (Statement statement = connection.createStatement()) {
                statement.execute("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ");
            } catch (SQLException e) {
                // If the transaction manager has already run a statement, the scan is still correct, only slower.
                if (!TRANSACTION_IN_PROGRESS.equals(e.getSQLState())) {
                    throw e;
                }
            }
        }
    }
}
