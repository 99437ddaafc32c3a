package io.distlock.txn.tcc;

import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.jdbc.DatabaseLocation;
import io.distlock.jdbc.InnoDbSnapshot;
import io.distlock.jdbc.SqlDialect;
import io.distlock.txn.BranchId;
import io.distlock.txn.xa.ReportedMark;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Writes the row of a branch in the local transaction of its method, and checks afterwards that both will commit together. A method can end
 * that transaction, or ignore an error after which PostgreSQL answers COMMIT with a rollback.
 *
 * <p>On PostgreSQL, the write sets a {@link ReportedMark}, so that the method's row locks are not held during another round trip.
 * Thread-safe.
 */
final class FencedTransactions {

    /** The SQL states of a missing table or privilege, and of a replica. */
    private static final Pattern WRONG_DATABASE = Pattern.compile("42...|25006");

    /** The SQL states of a missing privilege or function, and of an unsupported RETURNING clause. SQL filters report none. */
    private static final Pattern MARK_REJECTED = Pattern.compile("42501|42883|0A000|null");

    /** The SQL state of any statement after a failed one. */
    private static final Pattern ABORTED = Pattern.compile("25P02");

    /** To be run after the method. Throws unless the transaction still has the row's write. */
    @FunctionalInterface
    interface Check {

        void run() throws SQLException;
    }

    /** The work of a try, whose row has been inserted. */
    @FunctionalInterface
    interface TryWork<T> {

        T run(Connection connection, Check check) throws Exception;
    }

    private final LocalTransactions transactions;
    private final BranchRows rows;

    /** Null unless a connection can lead to a wrong database. */
    private final @Nullable VerifiedTransactions verified;

    /** Set once the database has rejected a write with the mark. The check is then a query. */
    private volatile boolean isMarkRejected;

    FencedTransactions(LocalTransactions transactions, BranchRows rows) {
        this.transactions = transactions;
        this.rows = rows;
        this.verified = transactions instanceof VerifiedTransactions own && own.hasFixedDatabase() ? own : null;
    }

    /**
     * Runs a try in one transaction, which first inserts its row as TRIED.
     *
     * @param left until the deadline of the branch's transaction
     */
    <T> T attempt(BranchId branch, String arguments, Duration left, TryWork<T> work) throws Exception {
        BranchRow row = new BranchRow(BranchState.TRIED, arguments);
        LocalTransactions.LocalWork<T> fenced =
                connection -> work.run(connection, insert(connection, branch, row, left));
        try {
            return inTransaction(branch, fenced);
        } catch (RowRaceException e) {
            if (e.getCause() instanceof LocalTransactionException cause && hasState(cause, MARK_REJECTED)) {
                return inTransaction(branch, fenced); // the work has not run yet
            }
            throw e;
        }
    }

    /** Moves a row to the state that confirm or cancel ends in. */
    Check move(Connection connection, BranchId branch, BranchState from, BranchState to)
            throws RowRaceException, SQLException {
        Optional<ReportedMark> mark = markOn(connection);
        if (mark.isPresent()) {
            try {
                rows.move(mark.get(), branch, from, to);
            } catch (LocalTransactionException e) {
                throw retryWithoutMark(e);
            }
        } else {
            rows.move(connection, branch, from, to);
        }
        if (!Isolation.isMySql(connection)) {
            return inState(to, connection, branch, mark);
        }
        // InnoDB silently begins a new transaction after a deadlock, which undoes our update, and after DDL, which
        // commits it. The work may commit only if our update survived. A rival writes the same state, but its own time.
        Optional<Instant> written = rows.enteredAt(connection, branch, to);
        return () -> {
            if (written.isEmpty() || !written.equals(rows.enteredAt(connection, branch, to))) {
                throw new LocalTransactionException(
                        "The local transaction of branch %s ended before its method returned".formatted(branch),
                        new RowRaceException("The update to " + to + " was rolled back, for example by a deadlock"));
            }
        };
    }

    private <T> T inTransaction(BranchId branch, LocalTransactions.LocalWork<T> fenced) throws Exception {
        if (verified == null) {
            return transactions.inTransaction(fenced);
        }
        try {
            return verified.inUnverifiedTransaction(fenced);
        } catch (LocalTransactionException e) {
            if (hasState(e, WRONG_DATABASE)) {
                var unused = verified.inTransaction(connection -> branch); // throws if a wrong database is the reason
            }
            throw e;
        }
    }

    /** Only the try writes TRIED, so on every database the row itself shows that this is still the same transaction. */
    private Check insert(Connection connection, BranchId branch, BranchRow row, Duration left)
            throws RowRaceException, SQLException {
        Optional<ReportedMark> mark = markOn(connection);
        boolean hasSearchPath;
        if (mark.isPresent()) {
            BranchRows.Schemas schemas;
            try {
                schemas = rows.insert(mark.get(), branch, row, left);
            } catch (LocalTransactionException e) {
                throw retryWithoutMark(e);
            }
            if (verified != null) {
                verified.verify(connection, DatabaseLocation.inSchema(connection, schemas.current()));
            }
            hasSearchPath = schemas.hasOthers();
        } else {
            if (verified != null) {
                verified.verify(connection, DatabaseLocation.of(connection));
            }
            rows.insert(connection, branch, row, left);
            if (InnoDbSnapshot.needsMark(connection)) {
                InnoDbSnapshot.mark(connection);
            }
            hasSearchPath = SqlDialect.platformOf(connection).equals("postgresql");
        }
        Check inState = inState(row.state(), connection, branch, mark);
        VerifiedTransactions home = verified;
        // Without a search path, a method that selects another schema loses its row, which the first check notices.
        return home == null || !hasSearchPath
                ? inState
                : () -> {
                    inState.run();
                    home.verifySearchPath(connection);
                };
    }

    private Optional<ReportedMark> markOn(Connection connection) throws SQLException {
        return isMarkRejected ? Optional.empty() : ReportedMark.on(connection);
    }

    /** Returns the exception that retries the step in a new transaction, or throws a failure that the mark cannot have caused. */
    private RowRaceException retryWithoutMark(LocalTransactionException failure) {
        if (!hasState(failure, MARK_REJECTED)) {
            throw failure;
        }
        isMarkRejected = true;
        return new RowRaceException("The database has rejected the mark", failure);
    }

    private static boolean hasState(LocalTransactionException failure, Pattern states) {
        return failure.getCause() instanceof SQLException cause
                && states.matcher(String.valueOf(cause.getSQLState())).matches();
    }

    private Check inState(BranchState state, Connection connection, BranchId branch, Optional<ReportedMark> mark) {
        return () -> {
            if (mark.isPresent() && mark.get().isPresent()) {
                return;
            }
            if (rowAfterWork(connection, branch)
                    .filter(row -> row.state() == state)
                    .isEmpty()) {
                throw new IllegalStateException(
                        "The method that made branch %s %s has ended the local transaction itself"
                                .formatted(branch, state));
            }
        };
    }

    private Optional<BranchRow> rowAfterWork(Connection connection, BranchId branch) {
        try {
            return rows.find(connection, branch);
        } catch (LocalTransactionException e) {
            if (!hasState(e, ABORTED)) {
                throw e;
            }
            throw TccProblem.IGNORED_SQL_ERROR.rejection(
                    message -> new LocalTransactionException(message, Objects.requireNonNull(e.getCause())), branch);
        }
    }
}
