package io.distlock.jdbc;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells whether a writing transaction on MySQL or MariaDB may have a snapshot. The server only reveals whether it has used a table, which
 * our own inserts do too. Those therefore leave a warning as a mark, which the next statement that uses a table clears. Druid's wall filter
 * rejects {@code SIGNAL} and {@code SET TRANSACTION}, so the statements have other forms. Stateless.
 */
public final class InnoDbSnapshot {

    private static final Logger log = LoggerFactory.getLogger(InnoDbSnapshot.class);

    private static final String MARK = "distlock has read nothing";
    private static final String SET_MARK = "SELECT CAST('" + MARK + "' AS SIGNED)";
    private static final String READ_MARK = "SHOW WARNINGS";
    private static final String MYSQL_PROBE = "SET @@transaction_read_only = 0";
    private static final String MARIADB_PROBE = "SELECT @@in_transaction";
    private static final List<String> STATEMENTS = List.of(SET_MARK, READ_MARK, MYSQL_PROBE, MARIADB_PROBE);

    /** ER_CANT_CHANGE_TX_CHARACTERISTICS. */
    private static final int IN_PROGRESS = 1568;

    /** Only locks read the mark, so applications without them save its round trip. */
    private static final boolean HAS_LOCKS =
            InnoDbSnapshot.class.getResource("/io/distlock/lock/DistributedLock.class") != null;

    private InnoDbSnapshot() {}

    /** Whether it is a statement of this class. They use no table, so a distributed transaction does not count them as work. */
    public static boolean isOwnStatement(String sql) {
        return STATEMENTS.contains(sql);
    }

    /** Whether our own insert on this connection needs a {@linkplain #mark mark}. */
    public static boolean needsMark(Connection connection) throws SQLException {
        return HAS_LOCKS && DatabaseProduct.MYSQL.isBehind(connection);
    }

    /**
     * Whether the transaction has used a table, which in an XA branch is always true. Empty if the connection does not reveal it. The success
     * of the probe proves nothing, because ProxySQL and TiDB accept it in any state, so the status of their response decides.
     */
    public static Optional<Boolean> hasUsedTable(Connection connection) {
        try {
            if (probe(connection)) {
                return Optional.of(true);
            }
            // Vitess begins a transaction with any statement, even with the probe.
            boolean isVitess =
                    connection.getMetaData().getDatabaseProductVersion().contains("Vitess");
            return ServerStatus.isInTransaction(connection).filter(hasBegun -> !hasBegun || !isVitess);
        } catch (SQLException e) {
            return e.getErrorCode() == IN_PROGRESS ? Optional.of(true) : Optional.empty();
        }
    }

    /** MySQL's statement changes nothing for a writing transaction. MariaDB has a variable, and its driver would log the error. */
    private static boolean probe(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            boolean hasRow = statement.execute(DatabaseProduct.isMariaDb(connection) ? MARIADB_PROBE : MYSQL_PROBE);
            ResultSet row = hasRow ? statement.getResultSet() : null;
            return row != null && row.next() && row.getBoolean(1);
        }
    }

    /** Records that only our own writes have used a table. */
    public static void mark(Connection connection) {
        try (Statement statement = connection.createStatement()) {
            statement.execute(SET_MARK);
        } catch (SQLException e) {
            log.debug("Cannot mark the transaction, so a lock treats it as if it had read", e);
        }
    }

    /** On MySQL, any other statement clears the mark, so this must come first. */
    public static boolean isMarked(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet warnings = statement.executeQuery(READ_MARK)) {
            return warnings.next() && warnings.getString("Message").contains(MARK);
        }
    }
}
