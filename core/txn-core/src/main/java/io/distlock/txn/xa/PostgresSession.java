package io.distlock.txn.xa;

import io.distlock.jdbc.AutoCommittedWrite;
import io.distlock.jdbc.ReplicaCheck;
import io.distlock.jdbc.Sql;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.BaseStatement;
import org.postgresql.core.QueryExecutor;
import org.postgresql.core.TransactionState;

/**
 * A session of PostgreSQL through its driver, which this module can do without. The driver knows the state of the transaction without
 * asking the server. As thread-safe as the connection.
 */
final class PostgresSession {

    static final boolean USABLE = isUsable();

    /** One message and not five, which the server prepares and binds; and the driver never puts a BEGIN in front of it. */
    private static final int COMMAND = QueryExecutor.QUERY_EXECUTE_AS_SIMPLE
            | QueryExecutor.QUERY_NO_METADATA
            | QueryExecutor.QUERY_NO_RESULTS
            | QueryExecutor.QUERY_SUPPRESS_BEGIN;

    private static final String DIVISION_BY_ZERO = "22012";

    private final BaseConnection driver;

    private PostgresSession(BaseConnection driver) {
        this.driver = driver;
    }

    /** What is behind this connection; empty if it is of another driver, or of a version with a different internal API. */
    static Optional<PostgresSession> of(Connection connection) throws SQLException {
        return USABLE && connection.isWrapperFor(BaseConnection.class)
                ? Optional.of(new PostgresSession(connection.unwrap(BaseConnection.class)))
                : Optional.empty();
    }

    /** The driver's own. */
    Connection connection() {
        return driver;
    }

    /** There is no transaction: none was begun, or it has ended. */
    boolean isIdle() {
        return driver.getTransactionState() == TransactionState.IDLE;
    }

    /** After an error, until somebody rolls back. */
    boolean isFailed() {
        return driver.getTransactionState() == TransactionState.FAILED;
    }

    /** Whether this is the value that the server has last reported for a setting. */
    boolean hasReported(String setting, String value) {
        return value.equals(driver.getParameterStatus(setting));
    }

    /** The start time of the current transaction, independent of the session's time zone. Begins one if there is none. */
    String transactionStart() throws SQLException {
        return Objects.requireNonNull(
                Sql.text(driver, "SELECT extract(epoch FROM now())" + ReplicaCheck.ROUTED_AS_WRITE, 1));
    }

    /** The server assigns an ID to a transaction with its first write or row lock. Only a volatile function can have other effects. */
    boolean hasWritten(Set<String> functions) throws SQLException {
        try (PreparedStatement statement = driver.prepareStatement(
                "SELECT txid_current_if_assigned() IS NOT NULL OR EXISTS"
                        + " (SELECT 1 FROM pg_proc WHERE proname = ANY (string_to_array(?, ' ')::name[]) AND provolatile = 'v')")) {
            statement.setString(1, String.join(" ", functions));
            try (ResultSet row = statement.executeQuery()) {
                return row.next() && row.getBoolean(1);
            }
        }
    }

    /** Takes one round trip. If the transaction has written, the division fails, and the server skips the commit. */
    boolean commitIfEmpty() throws SQLException {
        try (Statement statement = driver.createStatement()) {
            statement.execute("SAVEPOINT distlock_empty; SELECT 1 / (txid_current_if_assigned() IS NULL)::int"
                    + ReplicaCheck.ROUTED_AS_WRITE + "; COMMIT");
            return true;
        } catch (SQLException e) {
            if (!DIVISION_BY_ZERO.equals(e.getSQLState()) || isIdle()) {
                throw e;
            }
            if (isFailed()) { // with autosave, the driver has rolled back already
                execute("ROLLBACK TO distlock_empty");
            }
            return false;
        }
    }

    /** Asks the server to end the statement that it executes, if any; connects for that. */
    void cancel() throws SQLException {
        driver.cancelQuery();
    }

    /** Executes a command without parameters or results. Fails with an unknown outcome if its wait for a standby was cancelled. */
    void execute(String command) throws SQLException {
        try (BaseStatement statement = (BaseStatement) driver.createStatement()) {
            long start = System.nanoTime();
            statement.executeWithFlags(command, COMMAND);
            AutoCommittedWrite.requireConfirmed(statement, start);
        }
    }

    /** Checks everything that this class uses of {@code org.postgresql.core}, which is not a stable API. */
    private static boolean isUsable() {
        try {
            // the compiler has inlined the values of the flags
            int command = flag("QUERY_EXECUTE_AS_SIMPLE")
                    | flag("QUERY_NO_METADATA")
                    | flag("QUERY_NO_RESULTS")
                    | flag("QUERY_SUPPRESS_BEGIN");
            return command == COMMAND
                    && BaseConnection.class.getMethod("getTransactionState").getReturnType() == TransactionState.class
                    && BaseConnection.class.getMethod("cancelQuery").getReturnType() == void.class
                    && BaseStatement.class
                                    .getMethod("executeWithFlags", String.class, int.class)
                                    .getReturnType()
                            == boolean.class
                    && TransactionState.class.getField("IDLE").isEnumConstant()
                    && TransactionState.class.getField("FAILED").isEnumConstant();
        } catch (ReflectiveOperationException | LinkageError e) {
            return false;
        }
    }

    private static int flag(String name) throws ReflectiveOperationException {
        return QueryExecutor.class.getField(name).getInt(null);
    }
}
