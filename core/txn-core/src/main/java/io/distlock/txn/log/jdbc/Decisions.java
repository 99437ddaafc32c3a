package io.distlock.txn.log.jdbc;

import io.distlock.jdbc.AutoCommittedWrite;
import io.distlock.jdbc.SqlFailure;
import io.distlock.txn.DecisionLogException;
import io.distlock.txn.Heuristic;
import io.distlock.txn.TransactionId;
import io.distlock.txn.log.DecisionCodec;
import io.distlock.txn.log.jdbc.Standing.OwnerState;
import io.distlock.txn.spi.CommitResult;
import io.distlock.txn.spi.CopiedLogException;
import io.distlock.txn.spi.Decision;
import io.distlock.txn.spi.DecisionRecord;
import io.distlock.txn.spi.Resolution;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The SQL that makes decisions; {@code src/test/tla/JdbcLog.tla} is its model. Blocks. Thread-safe: it has no state.
 */
final class Decisions {

    private static final Logger LOG = LoggerFactory.getLogger(Decisions.class);
    private static final int TRIES_MAX = 10;
    private static final String NULL = "23502";

    private final StatementSource source;
    private final SilentInitiators silent;
    private final DecisionCodec codec = new DecisionCodec();

    Decisions(StatementSource source) {
        this.source = source;
        this.silent = new SilentInitiators(source);
    }

    /** See {@link io.distlock.txn.spi.DecisionLog#commit}. */
    CommitResult commit(Connection connection, DecisionRecord record) throws SQLException {
        for (int i = 0; i < TRIES_MAX; i++) {
            if (insertAlone(connection, source.statements(connection).commit(), record)) {
                return new CommitResult.Decided(record);
            }
            Standing standing = Isolation.withoutDirtyReads(connection, own -> standing(own, record.transaction()));
            if (standing.binding().isPresent()) {
                source.awaitStandby(connection, record.transaction().incarnation());
                return new CommitResult.Decided(standing.binding().get());
            }
            if (standing.owner() != OwnerState.ALIVE) {
                return new CommitResult.Fenced();
            }
        }
        throw restless(record.transaction());
    }

    /**
     * COMMIT in the transaction of the caller, who commits it.
     *
     * @return what stands in the way, and the transaction may have rolled back; empty if it is recorded
     */
    Optional<Standing> ride(Connection connection, DecisionRecord record) throws SQLException {
        Statements statements = source.statements(connection);
        source.boundTransaction(connection);
        if (insert(source.prepareCommit(connection, statements.commitInCallersTransaction()), record)) {
            return Optional.empty();
        }
        return Optional.of(
                statements.silentSessions().isPresent()
                        ? standingAfterRollback(connection, record.transaction())
                        : standing(connection, record.transaction()));
    }

    /**
     * A rejected insert locks the owner row but leaves no row by which {@link SilentInitiators} could find the session. So this releases
     * the lock first, and reads in auto-commit mode, which takes no locks at any isolation level.
     */
    private Standing standingAfterRollback(Connection connection, TransactionId transaction) throws SQLException {
        connection.rollback();
        connection.setAutoCommit(true);
        Steps.Step<Standing> read = own -> Isolation.withoutDirtyReads(own, clean -> standing(clean, transaction));
        return read.runAndRestore(connection, used -> used.setAutoCommit(false));
    }

    /**
     * COMMIT in the transaction of the caller, and the commit of that, in one request if the database can.
     *
     * @return what stands in the way, and the transaction has rolled back; empty if it is recorded and committed
     * @throws SQLException also if a constraint of the caller's own work, which waits for the commit, is violated
     */
    Optional<Standing> commitCallers(Connection connection, DecisionRecord record) throws SQLException {
        Optional<String> atOnce = source.statements(connection).commitOfCallersTransaction();
        if (atOnce.isEmpty()) {
            return rideAndCommit(connection, record);
        }
        try (PreparedStatement insertAndCommit = source.prepareCommit(connection, atOnce.get())) {
            fill(insertAndCommit, record);
            insertAndCommit.execute();
            AutoCommittedWrite.requireNotCancelled(insertAndCommit.getWarnings());
            return Optional.empty();
        } catch (SQLException e) {
            if (!mayBeRefusal(e)) {
                throw e;
            }
            connection.rollback();
            Standing standing = standing(connection, record.transaction());
            connection.rollback();
            if (standing.isFree()) {
                throw e;
            }
            return Optional.of(standing);
        }
    }

    private Optional<Standing> rideAndCommit(Connection connection, DecisionRecord record) throws SQLException {
        Optional<Standing> standing;
        try {
            standing = ride(connection, record);
        } catch (SQLException e) {
            connection.rollback(); // the error may have undone the statement alone
            throw e;
        }
        if (standing.isEmpty()) {
            source.commit(connection);
        } else {
            connection.rollback();
        }
        return standing;
    }

    /** See {@link io.distlock.txn.spi.DecisionLog#abort}. A copy of a log reports the decisions that were copied, and records no others. */
    Resolution abort(Connection connection, DecisionRecord record) throws SQLException {
        LogDatabase database = source.database(connection);
        if (database.isOfAnotherCopy(record.transaction().incarnation())) {
            Standing standing = standing(connection, record.transaction());
            return new Resolution.Recorded(standing.decision().orElseThrow(() -> ofAnotherCopy(record, database)));
        }
        try {
            return tryToAbort(connection, record);
        } catch (SQLException e) {
            if (SqlFailure.of(e) == SqlFailure.LOCK_TIMEOUT) {
                silent.end(connection, record.transaction().incarnation());
            }
            throw e;
        }
    }

    private static CopiedLogException ofAnotherCopy(DecisionRecord record, LogDatabase database) {
        return new CopiedLogException(
                ("Transaction %s began in a copy of this log outside the database '%s'. If another environment shares the database"
                                + " server, leave its branches to it. If the log was moved to this database, complete them with logLost")
                        .formatted(record.transaction(), database.name()));
    }

    private Resolution tryToAbort(Connection connection, DecisionRecord record) throws SQLException {
        for (int i = 0; i < TRIES_MAX; i++) {
            if (insertBounded(connection, source.statements(connection).abort(), record)) {
                return new Resolution.Recorded(record);
            }
            Standing standing = standing(connection, record.transaction());
            if (standing.decision().isPresent()) {
                return new Resolution.Recorded(standing.decision().get());
            }
            if (standing.owner() == OwnerState.REMOVED) {
                return new Resolution.Retired();
            }
        }
        throw restless(record.transaction());
    }

    /** See {@link io.distlock.txn.spi.DecisionLog#note}. */
    void note(Connection connection, Heuristic heuristic, DecisionRecord decision) throws SQLException {
        TransactionId transaction = decision.transaction();
        Statements statements = source.statements(connection);
        String insert = decision.decision() == Decision.COMMIT ? statements.commit() : statements.abort();
        for (int i = 0; i < TRIES_MAX; i++) {
            Optional<String> present = text(connection, transaction);
            if (present.isPresent()) {
                DecisionRecord noted = codec.decode(transaction, present.get()).with(heuristic);
                if (source.bounded(connection, own -> replace(own, present.get(), noted))) {
                    return;
                }
            } else if (insertBounded(connection, insert, decision.with(heuristic))) {
                return;
            } else if (refusesForGood(standing(connection, transaction), decision)) {
                if (!heuristic.isUnconfirmed()) {
                    LOG.warn(
                            "Branch {} completed heuristically ({}: {}), which the log cannot keep: nothing is recorded of its transaction, and nothing can be since its incarnation was fenced",
                            heuristic.branch(),
                            heuristic.outcome(),
                            heuristic.message());
                }
                return; // trying again would not help
            }
        }
        throw restless(transaction);
    }

    /** See {@link io.distlock.txn.spi.DecisionLog#read}. */
    Optional<DecisionRecord> read(Connection connection, TransactionId transaction) throws SQLException {
        Optional<String> found = text(connection, transaction);
        if (found.isPresent()) {
            source.awaitStandby(connection, transaction.incarnation());
        }
        return found.map(text -> codec.decode(transaction, text));
    }

    private static boolean refusesForGood(Standing standing, DecisionRecord decision) {
        return standing.decision().isEmpty()
                && (standing.owner() == OwnerState.REMOVED
                        || standing.owner() == OwnerState.FENCED && decision.decision() == Decision.COMMIT);
    }

    /** In a transaction of its own. */
    private boolean insertAlone(Connection connection, String sql, DecisionRecord record) throws SQLException {
        return source.repeated(connection, own -> insert(source.prepareCommit(own, sql), record));
    }

    /** As {@link #insertAlone}, with the lock timeout of the log even where setting it costs round trips. */
    private boolean insertBounded(Connection connection, String sql, DecisionRecord record) throws SQLException {
        return source.bounded(connection, own -> insert(source.prepareWrite(own, sql), record));
    }

    /** Executes and closes the statement. */
    private boolean insert(PreparedStatement insert, DecisionRecord record) throws SQLException {
        try (insert) {
            fill(insert, record);
            return source.update(insert) == 1;
        } catch (SQLException e) {
            if (SqlFailure.of(e) == SqlFailure.DUPLICATE_KEY) {
                return false;
            }
            throw e;
        }
    }

    private void fill(PreparedStatement insert, DecisionRecord record) throws SQLException {
        insert.setLong(1, record.transaction().sequence());
        insert.setString(2, record.decision().name());
        insert.setString(3, codec.encode(record));
        insert.setString(4, record.transaction().incarnation());
    }

    /**
     * Owner and register in one reading.
     *
     * @throws DecisionLogException if the transaction belongs to another log, of which this one can tell nothing
     */
    private Standing standing(Connection connection, TransactionId transaction) throws SQLException {
        Standing standing = readStanding(connection, transaction);
        if (standing.owner() == OwnerState.REMOVED && connection.getAutoCommit()) {
            requireRemovedOnPrimary(connection, transaction);
        }
        return standing;
    }

    /**
     * A missing owner means that the transaction did not commit, but a replica also lacks the owners that it has not received yet. Read/write
     * splitting proxies send a locking read to the primary. Any other stale result is still true, or leads to a retry.
     */
    private void requireRemovedOnPrimary(Connection connection, TransactionId transaction) throws SQLException {
        String sql = source.statements(connection).isOwner() + " FOR UPDATE";
        if (source.finds(connection, sql, transaction.incarnation())) {
            throw new DecisionLogException(
                    ("The decision of %s was read from a replica that is behind; connect the decision log to"
                                    + " the primary server")
                            .formatted(transaction));
        }
    }

    private Standing readStanding(Connection connection, TransactionId transaction) throws SQLException {
        String sql = source.statements(connection).standing();
        try (PreparedStatement select = source.prepareTimed(connection, sql);
                ResultSet row = StatementSource.query(select, transaction.incarnation(), transaction.sequence())) {
            if (!row.next() || !transaction.log().equals(row.getString(1))) {
                throw new DecisionLogException("Transaction " + transaction + " belongs to another decision log");
            }
            boolean fenced = row.getBoolean(2);
            OwnerState owner = row.wasNull() ? OwnerState.REMOVED : fenced ? OwnerState.FENCED : OwnerState.ALIVE;
            return new Standing(
                    owner, Optional.ofNullable(row.getString(3)).map(text -> codec.decode(transaction, text)));
        }
    }

    /**
     * A request with COMMIT in it has found no owner that may commit, or a decision: see {@link Statements}. A constraint of the
     * application that waits for the commit can say the same.
     */
    private static boolean mayBeRefusal(SQLException failure) {
        return NULL.equals(failure.getSQLState()) || SqlFailure.of(failure) == SqlFailure.DUPLICATE_KEY;
    }

    private Optional<String> text(Connection connection, TransactionId transaction) throws SQLException {
        String sql = source.statements(connection).read();
        return source.text(connection, sql, transaction.incarnation(), transaction.sequence());
    }

    private boolean replace(Connection connection, String before, DecisionRecord after) throws SQLException {
        String sql = source.statements(connection).replace();
        TransactionId id = after.transaction();
        return source.write(connection, sql, codec.encode(after), id.incarnation(), id.sequence(), before) == 1;
    }

    private static DecisionLogException restless(TransactionId transaction) {
        return new DecisionLogException(
                "The decision of %s was recorded and removed %d times".formatted(transaction, TRIES_MAX));
    }
}
