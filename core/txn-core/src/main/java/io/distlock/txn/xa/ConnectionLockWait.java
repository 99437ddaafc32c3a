package io.distlock.txn.xa;

import io.distlock.diagnostics.CauseChain;
import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.jdbc.DatabaseProduct;
import io.distlock.jdbc.Sql;
import io.distlock.jdbc.SqlFailure;
import io.distlock.txn.BranchId;
import io.distlock.txn.Transaction;
import io.distlock.txn.engine.AdoptingTransaction;
import io.distlock.txn.engine.TransactionProblems;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Shortens the row lock waits of one connection for one transaction, on PostgreSQL, MySQL and MariaDB. It never lengthens them, and takes
 * no snapshot. As thread-safe as the connection.
 */
public final class ConnectionLockWait {

    private static final int MYSQL_LOCK_WAIT_TIMEOUT = 1205;
    private static final String SHOW_LOCK_TIMEOUT = "SHOW lock_timeout";

    private final Connection connection;
    private volatile @Nullable Duration applied;
    private volatile @Nullable Long secondsToRestore;

    /** @param connection in a transaction, or about to begin one with its next statement */
    public ConnectionLockWait(Connection connection) {
        this.connection = connection;
    }

    static boolean isSupported(Connection connection) throws SQLException {
        return DatabaseProduct.POSTGRESQL.isBehind(connection) || DatabaseProduct.MYSQL.isBehind(connection);
    }

    /** Sends nothing if the same or a shorter limit has been applied. Does nothing on other databases. */
    public void limit(Duration limit) throws SQLException {
        Duration current = applied;
        if (current != null && current.compareTo(limit) <= 0) {
            return;
        }
        if (DatabaseProduct.POSTGRESQL.isBehind(connection)) {
            limitPostgres(limit);
        } else if (DatabaseProduct.MYSQL.isBehind(connection)) {
            limitMySql(limit);
        }
        applied = limit;
    }

    /**
     * Unlike a SELECT of set_config, SHOW and SET leave the snapshot and the isolation level to the application. They share a round trip on
     * the driver's connection, where no filter such as Druid's rejects that. A shorter limit of the application is then set again.
     */
    private void limitPostgres(Duration limit) throws SQLException {
        Optional<PostgresSession> session = PostgresSession.of(connection);
        Duration own = parse(
                session.isPresent()
                        ? query(session.get().connection(), SHOW_LOCK_TIMEOUT + "; " + setLockTimeout(limit))
                        : query(connection, SHOW_LOCK_TIMEOUT));
        boolean isOwnShorter = !own.isZero() && own.compareTo(limit) < 0;
        if (isOwnShorter || session.isEmpty()) {
            Sql.execute(connection, setLockTimeout(isOwnShorter ? own : limit));
        }
    }

    private static String setLockTimeout(Duration limit) {
        return "SET LOCAL lock_timeout = " + Math.max(1, limit.toMillis());
    }

    private void limitMySql(Duration limit) throws SQLException {
        long seconds = Math.max(1, Math.round(limit.toMillis() / 1000.0));
        long own = Long.parseLong(query(connection, "SELECT @@SESSION.innodb_lock_wait_timeout"));
        if (own > seconds) {
            if (secondsToRestore == null) {
                secondsToRestore = own;
            }
            Sql.execute(connection, "SET SESSION innodb_lock_wait_timeout = " + seconds);
        }
    }

    /** PostgreSQL undoes the limit with the work after a savepoint. */
    public void rolledBackToSavepoint() {
        applied = null;
    }

    /**
     * Restores the session before the connection returns to its pool. PostgreSQL does that itself when the transaction ends.
     *
     * @throws SQLException if the connection must not be used again
     */
    public void restore() throws SQLException {
        Long seconds = secondsToRestore;
        if (seconds != null) {
            secondsToRestore = null;
            Sql.execute(connection, "SET SESSION innodb_lock_wait_timeout = " + seconds);
        }
    }

    /**
     * Logs the remedies if work failed because the limit expired, and reports them to the caller. The database does not name the holder.
     *
     * @param elapsed how long the work ran, which tells the limit from {@code NOWAIT}
     * @param earlierCalls the prepared branches of the same transaction in this database
     */
    static void explain(
            Transaction transaction, Duration limit, Duration elapsed, Throwable failure, List<BranchId> earlierCalls) {
        SQLException timeout = CauseChain.of(failure, SQLException.class)
                .filter(sql -> SqlFailure.of(sql) == SqlFailure.LOCK_TIMEOUT)
                .findFirst()
                .orElse(null);
        if (timeout == null || elapsed.compareTo(limit.dividedBy(2)) < 0) {
            return;
        }
        String advice = "";
        if (timeout.getErrorCode() == MYSQL_LOCK_WAIT_TIMEOUT) {
            advice +=
                    " On MySQL and MariaDB, a statement also locks the rows and gaps that it scans, so work on different rows can block too:"
                            + " add an index for its condition, or use READ COMMITTED.";
        }
        if (!earlierCalls.isEmpty()) {
            advice += " If an earlier call of this transaction has changed the same row, combine the calls: "
                    + earlierCalls;
        }
        Object[] arguments = {transaction.id(), limit.toMillis(), advice};
        TransactionProblems.of(transaction).report(TransactionProblem.LOCK_WAIT_TIMEOUT, arguments);
        if (transaction instanceof AdoptingTransaction adopting) {
            adopting.writes().rejected(TransactionProblem.LOCK_WAIT_TIMEOUT.message(arguments));
        }
    }

    /** SHOW uses the largest unit that gives a whole number, and none for zero. */
    private static Duration parse(String shown) {
        if (shown.equals("0")) {
            return Duration.ZERO;
        }
        long amount = Long.parseLong(shown.replaceAll("\\D", ""));
        return switch (shown.replaceAll("\\d", "")) {
            case "s" -> Duration.ofSeconds(amount);
            case "min" -> Duration.ofMinutes(amount);
            case "h" -> Duration.ofHours(amount);
            case "d" -> Duration.ofDays(amount);
            default -> Duration.ofMillis(amount);
        };
    }

    /** Returns the value of the first statement. */
    private static String query(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
            try (ResultSet row = statement.getResultSet()) {
                row.next();
                return row.getString(1);
            }
        }
    }
}
