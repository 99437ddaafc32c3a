package io.distlock.txn.tcc;

import io.distlock.jdbc.DatabaseProduct;
import io.distlock.jdbc.ReplicaCheck;
import io.distlock.jdbc.SqlDialect;
import io.distlock.jdbc.SqlFailure;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.BranchesBelow;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.xa.ReportedMark;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The statements on {@code distlock_txn_branch}; each needs the connection of a transaction. Times are the database's.
 *
 * <p>Rows are only inserted, and moved from one state to the next by conditional updates. Nothing locks a row that is not there: such
 * a lock is shared by rivals in some databases at REPEATABLE READ, who then wait for each other's insert. Thread-safe.
 */
final class BranchRows {

    /** Stands for the present by the {@link BranchClock}. */
    private static final String NOW = "%1$s";

    static final String KEY = "transaction_id = ? AND branch = ? AND participant = ?";

    /**
     * To be followed by the state. The function hides it from its index, which PostgreSQL would prefer to the key because it expects few
     * open rows. It would then read all rows that are or recently were in that state.
     */
    static final String KEY_AND_STATE = KEY + " AND UPPER(state) = ";

    private static final String INSERT =
            """
            INSERT INTO distlock_txn_branch
              (transaction_id, branch, participant, state, arguments, left_millis, created_at, updated_at)
            VALUES (?, ?, ?, ?, ?, ?, %1$s, %1$s)""";
    private static final String SELECT = "SELECT state, arguments FROM distlock_txn_branch WHERE " + KEY;
    private static final String SELECT_TIME = "SELECT updated_at FROM distlock_txn_branch WHERE " + KEY_AND_STATE + "?";
    private static final String UPDATE =
            "UPDATE distlock_txn_branch SET state = ?, updated_at = %1$s WHERE " + KEY_AND_STATE + "?";
    private static final String INSERT_AND_MARK =
            INSERT + " RETURNING " + ReportedMark.EXPRESSION + ", current_schema(), "
                    + "EXISTS (SELECT 1 FROM pg_catalog.pg_namespace WHERE substr(nspname, 1, 3) <> 'pg_'"
                    + " AND nspname <> 'information_schema' LIMIT 1 OFFSET 1)";
    private static final String UPDATE_AND_MARK = UPDATE + " RETURNING " + ReportedMark.EXPRESSION;
    private static final String UPDATE_ARGUMENTS = "UPDATE distlock_txn_branch SET arguments = ? WHERE " + KEY;
    private static final String UPDATE_EXPECTED_ARGUMENTS =
            "UPDATE distlock_txn_branch SET arguments = ? WHERE " + KEY_AND_STATE + "? AND arguments = ?";
    private static final String SELECT_OPEN =
            """
            SELECT transaction_id, branch, updated_at, %1$s, created_at, left_millis FROM distlock_txn_branch
            WHERE participant = ? AND state IN ('INTENT', 'TRIED', 'CANCELLING', 'RECANCEL') ORDER BY updated_at""";
    private static final String SELECT_OPEN_OF =
            """
            SELECT transaction_id, branch, updated_at, %1$s, created_at, left_millis FROM distlock_txn_branch
            WHERE participant = ? AND state IN ('INTENT', 'TRIED', 'CANCELLING', 'RECANCEL') AND transaction_id LIKE ?
            AND (transaction_id > ? OR transaction_id = ? AND branch > ?)""";
    private static final String SELECT_BELOW =
            """
            SELECT branch, participant, state FROM distlock_txn_branch
            WHERE transaction_id = ? AND branch LIKE ? ORDER BY branch""";

    private static final String SELECT_MENTIONING =
            "SELECT branch, participant, state, arguments FROM distlock_txn_branch WHERE transaction_id = ? AND arguments LIKE ?";

    /** @param hasOthers whether the database has several schemas besides those of the system */
    record Schemas(@Nullable String current, boolean hasOthers) {}

    private final int timeoutSeconds;

    BranchRows(Duration statementTimeout) {
        this.timeoutSeconds = Math.toIntExact(statementTimeout.toSeconds());
    }

    /** Waits for another transaction that inserts the same row to end. */
    void insert(Connection connection, BranchId branch, BranchRow row) throws RowRaceException {
        insert(connection, branch, row, null);
    }

    /**
     * As {@link #insert(Connection, BranchId, BranchRow)}.
     *
     * @param left until the deadline of the branch's transaction; null if that is not known
     */
    void insert(Connection connection, BranchId branch, BranchRow row, @Nullable Duration left)
            throws RowRaceException {
        try (PreparedStatement insert = prepare(connection, INSERT)) {
            setRow(insert, branch, row, left);
            insert.executeUpdate();
        } catch (SQLException e) {
            throw raceOrFailure(branch, e);
        }
    }

    /** As {@link #insert(Connection, BranchId, BranchRow, Duration)}, and sets the mark. */
    Schemas insert(ReportedMark mark, BranchId branch, BranchRow row, Duration left) throws RowRaceException {
        try (PreparedStatement insert = prepare(mark.connection(), INSERT_AND_MARK)) {
            setRow(insert, branch, row, left);
            try (ResultSet returned = insert.executeQuery()) {
                return returned.next()
                        ? new Schemas(returned.getString(2), returned.getBoolean(3))
                        : new Schemas(null, true);
            }
        } catch (SQLException e) {
            throw raceOrFailure(branch, e);
        }
    }

    private static void setRow(PreparedStatement insert, BranchId branch, BranchRow row, @Nullable Duration left)
            throws SQLException {
        int next = setKey(insert, 1, branch);
        insert.setString(next++, row.state().name());
        insert.setString(next++, row.arguments());
        insert.setObject(next, left == null ? null : left.toMillis(), Types.BIGINT);
    }

    /** A plain read, which can see the uncommitted change of a rival. */
    Optional<BranchRow> find(Connection connection, BranchId branch) {
        return select(connection, branch, SELECT);
    }

    /** Returns a committed state at every isolation level. */
    Optional<BranchRow> findCommitted(Connection connection, BranchId branch) {
        return find(connection, branch).flatMap(row -> committed(connection, branch, row));
    }

    /** As {@link #findCommitted}, except for INTENT and TRIED, which the caller's {@link #move} verifies. */
    Optional<BranchRow> findForStep(Connection connection, BranchId branch) {
        return find(connection, branch)
                .flatMap(row -> row.state() == BranchState.INTENT || row.state() == BranchState.TRIED
                        ? Optional.of(row)
                        : committed(connection, branch, row));
    }

    /** Reads an existing row and keeps it from changing until the transaction ends, where the database has shared row locks. */
    Optional<BranchRow> lockShared(Connection connection, BranchId branch) throws SQLException {
        return Isolation.hasSharedLocks(connection)
                ? select(
                        connection,
                        branch,
                        SELECT + " " + SqlDialect.of(connection).forShare())
                : find(connection, branch);
    }

    /**
     * Makes the commit of this transaction wait until a synchronous standby has the state of a row. On PostgreSQL, a commit whose own wait
     * was interrupted is visible without being replicated, and a row lock is a logged write.
     */
    void awaitStandby(Connection connection, BranchId branch) throws SQLException {
        if (SqlDialect.platformOf(connection).equals("postgresql")) {
            var unused = lockShared(connection, branch);
        }
    }

    /**
     * Fails on a replica, which can lack a row that has been acknowledged. Both statements also keep the transaction on the primary behind
     * a proxy that splits reads from writes. Call it before the first query.
     */
    void requirePrimary(Connection connection) throws SQLException {
        if (SqlDialect.platformOf(connection).equals("postgresql")) {
            try (PreparedStatement mode = prepare(connection, "SET TRANSACTION READ WRITE")) {
                mode.execute();
            }
        } else {
            ReplicaCheck.requirePrimary(connection);
        }
    }

    /** Locks an existing row without waiting; false if another transaction has locked it, as with {@link #lockShared}. */
    boolean tryLock(Connection connection, BranchId branch) throws SQLException {
        return !Isolation.hasSharedLocks(connection)
                || select(connection, branch, SELECT + " FOR UPDATE SKIP LOCKED")
                        .isPresent();
    }

    private Optional<BranchRow> committed(Connection connection, BranchId branch, BranchRow row) {
        try {
            return Isolation.readsUncommitted(connection)
                    ? select(connection, branch, SELECT + " FOR UPDATE")
                    : Optional.of(row);
        } catch (SQLException e) {
            throw failure(branch, e);
        }
    }

    private Optional<BranchRow> select(Connection connection, BranchId branch, String sql) {
        try (PreparedStatement select = prepare(connection, sql)) {
            setKey(select, 1, branch);
            try (ResultSet row = select.executeQuery()) {
                return row.next()
                        ? Optional.of(new BranchRow(BranchState.valueOf(row.getString(1)), row.getString(2)))
                        : Optional.empty();
            }
        } catch (SQLException e) {
            throw failure(branch, e);
        }
    }

    /** Returns when the row entered a state, to the microsecond; empty if it is not in that state. */
    Optional<Instant> enteredAt(Connection connection, BranchId branch, BranchState state) {
        try (PreparedStatement select = prepare(connection, SELECT_TIME)) {
            select.setString(setKey(select, 1, branch), state.name());
            try (ResultSet row = select.executeQuery()) {
                return row.next() ? Optional.of(BranchClock.of(connection).get(row, 1)) : Optional.empty();
            }
        } catch (SQLException e) {
            throw failure(branch, e);
        }
    }

    /** Also waits for another transaction that has changed the row. */
    void move(Connection connection, BranchId branch, BranchState from, BranchState to) throws RowRaceException {
        try (PreparedStatement update = prepare(connection, UPDATE)) {
            setMove(update, branch, from, to);
            requireMoved(update.executeUpdate() > 0, branch, from);
        } catch (SQLException e) {
            throw raceOrFailure(branch, e);
        }
    }

    /** As {@link #move(Connection, BranchId, BranchState, BranchState)}, and sets the mark. */
    void move(ReportedMark mark, BranchId branch, BranchState from, BranchState to) throws RowRaceException {
        try (PreparedStatement update = prepare(mark.connection(), UPDATE_AND_MARK)) {
            setMove(update, branch, from, to);
            try (ResultSet returned = update.executeQuery()) {
                requireMoved(returned.next(), branch, from);
            }
        } catch (SQLException e) {
            throw raceOrFailure(branch, e);
        }
    }

    private static void setMove(PreparedStatement update, BranchId branch, BranchState from, BranchState to)
            throws SQLException {
        update.setString(1, to.name());
        update.setString(setKey(update, 2, branch), from.name());
    }

    private static void requireMoved(boolean hasMoved, BranchId branch, BranchState from) throws RowRaceException {
        if (!hasMoved) {
            throw new RowRaceException("Branch " + branch + " is no longer " + from);
        }
    }

    /** Returns false if there is no such row. */
    boolean replaceArguments(Connection connection, BranchId branch, String arguments) {
        try (PreparedStatement update = prepare(connection, UPDATE_ARGUMENTS)) {
            update.setString(1, arguments);
            setKey(update, 2, branch);
            return update.executeUpdate() > 0;
        } catch (SQLException e) {
            throw failure(branch, e);
        }
    }

    /** Returns false if the row is no longer as expected. */
    boolean replaceArguments(Connection connection, BranchId branch, BranchRow expected, String arguments)
            throws RowRaceException {
        try (PreparedStatement update = prepare(connection, UPDATE_EXPECTED_ARGUMENTS)) {
            update.setString(1, arguments);
            int next = setKey(update, 2, branch);
            update.setString(next, expected.state().name());
            update.setString(next + 1, expected.arguments());
            return update.executeUpdate() > 0;
        } catch (SQLException e) {
            throw raceOrFailure(branch, e);
        }
    }

    /** Returns the database's time; the row must exist. */
    Instant now(Connection connection, BranchId branch) throws SQLException {
        try (PreparedStatement select =
                prepare(connection, "SELECT " + NOW + " FROM distlock_txn_branch WHERE " + KEY)) {
            setKey(select, 1, branch);
            try (ResultSet row = select.executeQuery()) {
                if (!row.next()) {
                    throw RowSteps.unknown(branch);
                }
                return BranchClock.of(connection).get(row, 1);
            }
        }
    }

    /** Branches that still have to be finished, those that changed last at the end. */
    List<InDoubtBranch> open(Connection connection, String participant, int limit) {
        try (PreparedStatement select =
                prepare(connection, DatabaseProduct.of(connection).withMaxRows(SELECT_OPEN, limit))) {
            select.setString(1, participant);
            return inDoubt(select, participant, limit);
        } catch (SQLException e) {
            throw unreadable(participant, e);
        }
    }

    /** Open branches of one log after another branch, by transaction and branch as the database sorts them. */
    List<InDoubtBranch> openOf(
            Connection connection, String participant, String log, Optional<BranchId> after, int limit) {
        String transaction = after.map(last -> last.transaction().toString()).orElse("");
        try (PreparedStatement select = prepare(connection, openOfQuery(DatabaseProduct.of(connection), limit))) {
            select.setString(1, participant);
            select.setString(2, log + "-%");
            select.setString(3, transaction);
            select.setString(4, transaction);
            select.setString(5, after.map(BranchId::branch).orElse(""));
            return inDoubt(select, participant, limit);
        } catch (SQLException e) {
            throw unreadable(participant, e);
        }
    }

    /** With a limit, MySQL can prefer the primary key for its order, and read all ended branches. The function hides that order. */
    private static String openOfQuery(DatabaseProduct product, int limit) {
        String transaction = product == DatabaseProduct.MYSQL ? "CONCAT(transaction_id)" : "transaction_id";
        return product.withMaxRows(SELECT_OPEN_OF + " ORDER BY " + transaction + ", branch", limit);
    }

    private static List<InDoubtBranch> inDoubt(PreparedStatement select, String participant, int limit)
            throws SQLException {
        select.setMaxRows(limit);
        BranchClock clock = BranchClock.of(select.getConnection());
        try (ResultSet row = select.executeQuery()) {
            List<InDoubtBranch> branches = new ArrayList<>();
            while (row.next()) {
                branches.add(inDoubt(row, clock, participant));
            }
            return branches;
        }
    }

    private static LocalTransactionException unreadable(String participant, SQLException e) {
        return new LocalTransactionException(
                "Open branches of '%s' could not be read: %s".formatted(participant, e.getMessage()), e);
    }

    /** Reads the rows of all participants below a branch, in any state. One that has committed is durable when this transaction has. */
    BranchesBelow below(Connection connection, TransactionId transaction, String branch, String participant) {
        List<BranchId> own = new ArrayList<>();
        Map<BranchId, BranchStatus> others = new LinkedHashMap<>();
        BranchId committed = null;
        try (PreparedStatement select = prepare(connection, SELECT_BELOW)) {
            select.setString(1, transaction.toString());
            select.setString(2, branch + ".%");
            try (ResultSet row = select.executeQuery()) {
                while (row.next()) {
                    BranchId found = new BranchId(transaction, row.getString(1), row.getString(2));
                    BranchState state = BranchState.valueOf(row.getString(3));
                    if (state.status() == BranchStatus.COMMITTED) {
                        committed = found;
                    }
                    if (found.participant().equals(participant)) {
                        own.add(found);
                    } else {
                        others.put(found, outcome(state));
                    }
                }
            }
            if (committed != null) {
                awaitStandby(connection, committed);
            }
            if (others.values().stream().anyMatch(status -> status != BranchStatus.PREPARED)
                    && Isolation.readsUncommitted(connection)) {
                // A confirm or cancel that is still running can roll back.
                others.replaceAll((other, status) -> findForStep(connection, other)
                        .map(row -> outcome(row.state()))
                        .orElse(BranchStatus.PREPARED));
            }
            return new BranchesBelow(own, true, others);
        } catch (SQLException e) {
            throw new LocalTransactionException(
                    "Branches of '%s' below %s/%s could not be read: %s"
                            .formatted(participant, transaction, branch, e.getMessage()),
                    e);
        }
    }

    /** Reads the rows of a transaction, in any state, whose arguments contain a word. */
    Map<BranchId, BranchRow> mentioning(Connection connection, TransactionId transaction, String word)
            throws SQLException {
        try (PreparedStatement select = prepare(connection, SELECT_MENTIONING)) {
            select.setString(1, transaction.toString());
            select.setString(2, "%" + word + "%");
            try (ResultSet row = select.executeQuery()) {
                Map<BranchId, BranchRow> rows = new LinkedHashMap<>();
                while (row.next()) {
                    rows.put(
                            new BranchId(transaction, row.getString(1), row.getString(2)),
                            new BranchRow(BranchState.valueOf(row.getString(3)), row.getString(4)));
                }
                return rows;
            }
        }
    }

    private static BranchStatus outcome(BranchState state) {
        return state.hasEnded() ? state.status() : BranchStatus.PREPARED;
    }

    private static InDoubtBranch inDoubt(ResultSet row, BranchClock clock, String participant) throws SQLException {
        BranchId branch = new BranchId(TransactionId.parse(row.getString(1)), row.getString(2), participant);
        Instant now = clock.get(row, 4);
        Duration age = Duration.between(clock.get(row, 3), now);
        Instant created = clock.get(row, 5);
        long left = row.getLong(6);
        return new InDoubtBranch(
                branch,
                age.isNegative() ? Duration.ZERO : age,
                row.wasNull() ? Optional.empty() : Optional.of(Duration.between(now, created.plusMillis(left))));
    }

    PreparedStatement prepare(Connection connection, String sql) throws SQLException {
        PreparedStatement statement = connection.prepareStatement(
                sql.contains(NOW) ? sql.replace(NOW, BranchClock.of(connection).now()) : sql);
        statement.setQueryTimeout(timeoutSeconds);
        return statement;
    }

    static int setKey(PreparedStatement statement, int first, BranchId branch) throws SQLException {
        statement.setString(first, branch.transaction().toString());
        statement.setString(first + 1, branch.branch());
        statement.setString(first + 2, branch.participant());
        return first + 3;
    }

    /** SQL states of class 23 are violated constraints, here the primary key; class 40 are deadlocks and failed serialization. */
    private static RowRaceException raceOrFailure(BranchId branch, SQLException e) {
        boolean isRace =
                switch (SqlFailure.of(e)) {
                    case DUPLICATE_KEY, CONFLICT -> true;
                    case LOCK_TIMEOUT -> false; // some drivers tell it by a state of class 40
                    default -> {
                        String state = e.getSQLState() == null ? "" : e.getSQLState();
                        yield state.startsWith("23") || state.startsWith("40");
                    }
                };
        if (isRace) {
            return new RowRaceException("Branch " + branch + " was changed by a concurrent transaction", e);
        }
        throw failure(branch, e);
    }

    private static LocalTransactionException failure(BranchId branch, SQLException e) {
        return new LocalTransactionException(
                "The row of branch %s could not be read or changed: %s".formatted(branch, e.getMessage()), e);
    }
}
