package io.distlock.txn.log.jdbc;

import io.distlock.jdbc.AutoCommittedWrite;
import io.distlock.jdbc.DatabaseLocation;
import io.distlock.jdbc.ReplicaCheck;
import io.distlock.jdbc.SqlFailure;
import java.sql.Array;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The statements for the database that the first connection leads to. Asks nothing before. Thread-safe. */
final class StatementSource {

    private static final Logger log = LoggerFactory.getLogger(StatementSource.class);
    private static final int TRIES_MAX = 5;

    private final JdbcDecisionLogOptions options;
    private final AtomicBoolean isChecked = new AtomicBoolean();
    private final AtomicReference<@Nullable Statements> statements = new AtomicReference<>();
    private volatile @Nullable LogDialect dialect;
    private volatile @Nullable LogDatabase database;

    StatementSource(JdbcDecisionLogOptions options) {
        this.options = options;
    }

    /** With a dialect that is known. */
    StatementSource(JdbcDecisionLogOptions options, LogDialect dialect) {
        this.options = options;
        this.dialect = dialect;
    }

    Statements statements(Connection connection) throws SQLException {
        Statements known = statements.get();
        if (known == null) {
            known = Statements.of(dialect(connection), options, options.tablePrefix());
            statements.compareAndSet(null, known);
        }
        return known;
    }

    /** Locates the tables when an incarnation opens, which precedes its transactions. The connection must be the log's own. */
    LogDatabase database(Connection connection) throws SQLException {
        LogDatabase known = database;
        if (known == null) {
            known = LogDatabase.of(connection, this, options.tablePrefix());
            statements.set(Statements.of(dialect(connection), options, qualifiedPrefix(connection)));
            database = known;
        }
        return known;
    }

    private String qualifiedPrefix(Connection connection) throws SQLException {
        String prefix = options.tablePrefix();
        return prefix.contains(".")
                ? prefix
                : DatabaseLocation.of(connection, prefix + "decision")
                        .qualify(prefix, connection)
                        .orElse(prefix);
    }

    private LogDialect dialect(Connection connection) throws SQLException {
        LogDialect known = dialect;
        if (known == null) {
            known = LogDialect.of(connection);
            if (!isChecked.getAndSet(true)) {
                warn(connection, known);
            }
            dialect = known;
        }
        return known;
    }

    /** Prepares a statement with a query timeout. Its expiry ends the statement on the server but does not prove a rollback. */
    PreparedStatement prepareTimed(Connection connection, String sql) throws SQLException {
        boolean hasQueryTimeout = statements(connection).hasQueryTimeout();
        PreparedStatement statement = connection.prepareStatement(sql);
        try {
            if (hasQueryTimeout) {
                statement.setQueryTimeout(Steps.queryTimeoutSeconds(options.stepTimeout()));
            }
            return statement;
        } catch (SQLException e) {
            statement.close();
            throw e;
        }
    }

    /** Prepares a write that runs within {@link #bounded}. Execute it with {@link #update}. */
    PreparedStatement prepareWrite(Connection connection, String sql) throws SQLException {
        String prefix = statements(connection).writePrefix();
        PreparedStatement statement = connection.prepareStatement(prefix + sql);
        try {
            if (!prefix.isEmpty()) {
                statement.setQueryTimeout(0); // a default of the driver or pool could cancel the wait for a standby
            }
            return statement;
        } catch (SQLException e) {
            statement.close();
            throw e;
        }
    }

    /** As {@link #prepareWrite}, for the commit path, where a query timeout saves the round trips of {@link #bounded}. */
    PreparedStatement prepareCommit(Connection connection, String sql) throws SQLException {
        return statements(connection).lockWait().isPresent()
                ? prepareTimed(connection, sql)
                : prepareWrite(connection, sql);
    }

    /** Returns whether a query with a timeout finds a row. */
    boolean finds(Connection connection, String sql, Object... parameters) throws SQLException {
        try (PreparedStatement select = prepareTimed(connection, sql);
                ResultSet row = query(select, parameters)) {
            return row.next();
        }
    }

    /** Returns the first column of the first row of a query with a timeout. */
    Optional<String> text(Connection connection, String sql, Object... parameters) throws SQLException {
        try (PreparedStatement select = prepareTimed(connection, sql);
                ResultSet row = query(select, parameters)) {
            return row.next() ? Optional.of(row.getString(1)) : Optional.empty();
        }
    }

    /** Binds the parameters and executes the query. */
    static ResultSet query(PreparedStatement select, Object... parameters) throws SQLException {
        bind(select, parameters);
        return select.executeQuery();
    }

    /** Prepares and executes a write that runs within {@link #bounded}, and returns its update count. */
    int write(Connection connection, String sql, Object... parameters) throws SQLException {
        try (PreparedStatement write = prepareWrite(connection, sql)) {
            bind(write, parameters);
            return update(write);
        }
    }

    private static void bind(PreparedStatement statement, Object[] parameters) throws SQLException {
        for (int i = 0; i < parameters.length; i++) {
            if (parameters[i] instanceof Long number) {
                statement.setLong(i + 1, number);
            } else if (parameters[i] instanceof Integer number) {
                statement.setInt(i + 1, number);
            } else if (parameters[i] instanceof Array array) {
                statement.setArray(i + 1, array);
            } else {
                statement.setString(i + 1, (String) parameters[i]);
            }
        }
    }

    /** Executes a write and returns its update count, skipping the result of {@link LogDialect#writePrefix}. */
    int update(PreparedStatement write) throws SQLException {
        if (statements(write.getConnection()).writePrefix().isEmpty()) {
            return write.executeUpdate(); // execute() costs Connector/J one more round trip
        }
        write.execute();
        AutoCommittedWrite.requireNotCancelled(
                write.getWarnings()); // also without a change: the result relies on earlier commits
        write.getMoreResults();
        return write.getUpdateCount();
    }

    /** Commits, and fails with an unknown outcome if the wait for a synchronous standby was cancelled. */
    void commit(Connection connection) throws SQLException {
        if (statements(connection).awaitStandby().isEmpty()) {
            connection.commit();
            return;
        }
        connection.clearWarnings();
        connection.commit();
        AutoCommittedWrite.requireNotCancelled(connection.getWarnings());
    }

    /**
     * Waits until a synchronous standby has the decisions of an incarnation that were just read. A commit whose wait was cancelled is
     * visible without being replicated.
     */
    void awaitStandby(Connection connection, String incarnation) throws SQLException {
        Optional<String> sql = statements(connection).awaitStandby();
        if (sql.isEmpty() || !hasSynchronousStandby(connection)) {
            return;
        }
        var unused = retryingConflicts(connection, own -> {
            try (PreparedStatement lock = prepareTimed(own, sql.get())) {
                lock.setString(1, incarnation);
                AutoCommittedWrite.lock(lock);
                return true;
            }
        });
    }

    private boolean hasSynchronousStandby(Connection connection) throws SQLException {
        String sql = "SELECT current_setting('synchronous_standby_names')" + ReplicaCheck.ROUTED_AS_WRITE;
        return !text(connection, sql).orElse("").isEmpty();
    }

    /** Runs a step that waits for locks, for as long as the options say where the statements do not say it themselves. */
    <T> T bounded(Connection connection, Steps.Step<T> step) throws SQLException {
        Optional<SessionSetting> lockWait = statements(connection).lockWait();
        return lockWait.isPresent()
                ? lockWait.get().during(connection, bounded -> repeated(bounded, step))
                : repeated(connection, step);
    }

    /** Runs a step that is a transaction of its own, and again where a deadlock has undone it. */
    <T> T repeated(Connection connection, Steps.Step<T> step) throws SQLException {
        return retryingConflicts(
                connection,
                statements(connection).transactionBounds().isPresent() ? own -> inBoundedTransaction(own, step) : step);
    }

    /** Runs a step that ends its own transaction, and again after a deadlock or serialization failure. */
    static <T> T retryingConflicts(Connection connection, Steps.Step<T> step) throws SQLException {
        for (int i = 1; ; i++) {
            try {
                return step.run(connection);
            } catch (SQLException e) {
                if (i == TRIES_MAX || SqlFailure.of(e) != SqlFailure.CONFLICT) {
                    throw e;
                }
            }
        }
    }

    /** Sets the timeouts of the open transaction, where the dialect needs a separate statement for that. */
    void boundTransaction(Connection connection) throws SQLException {
        Optional<String> bounds = statements(connection).transactionBounds();
        if (bounds.isPresent()) {
            try (PreparedStatement statement = connection.prepareStatement(bounds.get())) {
                statement.execute();
            }
        }
    }

    private <T> T inBoundedTransaction(Connection connection, Steps.Step<T> step) throws SQLException {
        Steps.Step<T> transaction = own -> {
            boundTransaction(own);
            T result = step.run(own);
            commit(own);
            return result;
        };
        connection.setAutoCommit(false);
        return transaction.runAndRestore(connection, used -> {
            used.rollback(); // sends nothing after a commit
            used.setAutoCommit(true);
        });
    }

    private static void warn(Connection connection, LogDialect dialect) {
        dialect.sql()
                .otherProduct(connection)
                .ifPresent(other ->
                        log.warn("The decision log is untested on the database product behind this driver: {}", other));
        try {
            dialect.warnings(connection).forEach(warning -> log.warn("The database of the decision log: {}", warning));
        } catch (SQLException e) {
            log.debug("The database of the decision log does not report its settings", e);
        }
    }
}
