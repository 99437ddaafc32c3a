package io.distlock.txn.xa.joined;

import io.distlock.jdbc.SqlFailure;
import io.distlock.txn.TransactionRolledBackException;
import io.distlock.txn.log.jdbc.JdbcDecisionLog;
import io.distlock.txn.xa.BranchConnection;
import io.distlock.txn.xa.DelegatingXaResource;
import io.distlock.txn.xa.Invocations;
import io.distlock.txn.xa.JoinedPool;
import io.distlock.txn.xa.PlainSession;
import io.distlock.txn.xa.RidingBranch;
import io.distlock.txn.xa.SqlEffect;
import io.distlock.txn.xa.XaBranch;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import javax.transaction.xa.XAException;
import javax.transaction.xa.Xid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The branch of a {@link JoinedPool} in one transaction, which all of its handles share. A local transaction becomes a savepoint. While the
 * branch has no work to protect, it restarts instead, which also gives each local transaction its own snapshot and isolation level. Confined
 * to the thread of the transaction.
 */
final class JoinedBranch {

    private static final Logger log = LoggerFactory.getLogger(JoinedBranch.class);

    /** MySQL and MariaDB reject a statement that would end an XA branch with this state. */
    private static final String NOT_IN_XA = "XAE07";

    private final JoinedWork work;
    private final JoinedPool pool;
    private final BorrowedConnection borrowed;
    private final PlainSession session;
    private final BranchConnection connection;
    private final Set<LocalTransaction> open = new HashSet<>();

    /** Null if the branch records the decision. */
    private @Nullable XaBranch xa;

    /** Counts the statements other than plain reads that have not been undone. The thread that prepares the branch reads it. */
    private volatile int changes;

    private boolean hasAttemptedWrite;
    private boolean hasOldSnapshot;
    private boolean isRolledBackByDatabase;

    private JoinedBranch(JoinedWork work, JoinedPool pool, BorrowedConnection borrowed, PlainSession session) {
        this.work = work;
        this.pool = pool;
        this.borrowed = borrowed;
        this.session = session;
        this.connection = new BranchConnection(borrowed.connection(), session, session::discard, this::restore);
    }

    /** Releases the connection if it fails. */
    static JoinedBranch begin(
            JoinedWork work, JoinedPool pool, BorrowedConnection borrowed, @Nullable Integer isolation)
            throws SQLException {
        PlainSession session;
        try {
            session = pool.sessionOf(borrowed.connection());
        } catch (SQLException | RuntimeException e) {
            try (Connection unused = borrowed.connection()) {
                borrowed.restore();
            }
            throw e;
        }
        JoinedBranch branch = new JoinedBranch(work, pool, borrowed, session);
        try {
            branch.enlist(isolation);
            return branch;
        } catch (SQLException | XAException | RuntimeException e) {
            // Another exception can leave a transaction open on the connection.
            branch.connection.giveBack(!(e instanceof TransactionRolledBackException));
            throw new SQLException(
                    "'%s' cannot join %s: %s".formatted(pool.participant().name(), work, e.getMessage()), "25000", e);
        }
    }

    private void enlist(@Nullable Integer isolation) throws SQLException, XAException {
        Optional<JdbcDecisionLog> decisions = work.context().logIn(pool);
        borrowed.setReadOnly(null);
        borrowed.setIsolation(isolation);
        // MySQL completes an XA branch only in auto-commit mode, which has no effect inside the branch.
        borrowed.setAutoCommit(decisions.isEmpty());
        if (decisions.isPresent()) {
            work.context().enlist(new RidingBranch(pool.participant().name(), connection, decisions.get()));
            session.work().begin();
        } else {
            xa = pool.open(work.transaction(), new Resource(), connection, session.detaches());
        }
    }

    BorrowedConnection borrowed() {
        return borrowed;
    }

    boolean isXa() {
        return xa != null;
    }

    boolean isEnded() {
        return connection.isBack();
    }

    boolean hasWork() {
        return changes > 0;
    }

    boolean hasWritten() {
        return hasWork() || hasAttemptedWrite;
    }

    void requireUsable() throws SQLException {
        connection.requireUsable(work, work.transaction());
    }

    /** Prepares the branch for a statement in auto-commit mode. */
    void beforeAutoCommit() throws SQLException {
        requireUsable();
        if (hasOldSnapshot && isEmpty()) {
            restart(null);
        }
    }

    /** @param isolation null for the level of the pool */
    LocalTransaction beginLocal(@Nullable Integer isolation) throws SQLException {
        requireUsable();
        boolean sameIsolation = Objects.equals(isolation, borrowed.isolation());
        Savepoint savepoint = null;
        if (!isEmpty()) {
            if (!sameIsolation && (isolation != null || isWeakerThanPool())) {
                work.context().isolationIgnored(pool);
            }
            savepoint = borrowed.connection().setSavepoint();
        } else if (hasOldSnapshot || !sameIsolation) {
            restart(isolation);
        }
        LocalTransaction local = new LocalTransaction(savepoint);
        open.add(local);
        return local;
    }

    /**
     * Executes a statement in the branch.
     *
     * @param local null in auto-commit mode
     * @param localSettings the settings that the statement changes until the end of its transaction
     */
    @Nullable
    Object execute(
            @Nullable LocalTransaction local, SqlEffect effect, List<String> localSettings, Invocations.Call statement)
            throws Throwable {
        requireUsable();
        session.work().requireOpen();
        boolean wasEmpty = isEmpty();
        count(local, effect);
        try {
            return work.lockWaits().execute(connection.lockWait(), () -> {
                if (local != null && session.isPostgres()) {
                    local.settings.remember(borrowed.connection(), localSettings);
                }
                return statement.run();
            });
        } catch (SQLException e) {
            SqlFailure failure = SqlFailure.of(e);
            isRolledBackByDatabase |= failure == SqlFailure.CONFLICT || failure == SqlFailure.CONNECTION;
            if (local == null && (session.isPostgres() || failure == SqlFailure.CONFLICT)) {
                autoCommitFailed(wasEmpty, e);
            }
            throw NOT_IN_XA.equals(e.getSQLState()) ? explained(e) : e;
        } finally {
            hasOldSnapshot |= local == null && !session.isPostgres();
        }
    }

    /** Records an operation that changes the session or bypasses the handle. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // only the thread of the transaction writes
    void count(@Nullable LocalTransaction local, SqlEffect effect) {
        if (effect != SqlEffect.READ) {
            changes++;
            hasAttemptedWrite |= effect == SqlEffect.WRITE;
            if (local != null) {
                local.ownChanges++;
            }
        }
    }

    /** The application is about to get the driver's connection, through which it can end the transaction. */
    void exposeConnection() throws SQLException {
        session.work().expose();
    }

    /** Called before a rollback, which would otherwise hide that it undoes only a part of the work. */
    void warnIfCommittedEarly() {
        if (hasWork() && !isRolledBackByDatabase && !isEnded() && session.work().wasEnded()) {
            log.warn(
                    "{} rolls back, but changes in '{}' may remain, because the application ended the database transaction earlier."
                            + " Inside a distributed transaction, use neither COMMIT statements, procedures that commit, statements"
                            + " that commit implicitly such as TRUNCATE on MySQL, nor commit() of an unwrapped connection",
                    work,
                    pool.participant().name());
        }
    }

    void rolledBackToSavepoint() {
        connection.lockWait().rolledBackToSavepoint();
        borrowed.namespace().mayHaveRolledBack();
    }

    void requireCompleted() {
        if (open.stream().anyMatch(local -> local.ownChanges > 0)) {
            doom("A connection of '%s' has changes that were neither committed nor rolled back", null);
        }
    }

    /** The error has undone the whole branch, and not only its statement. */
    private void autoCommitFailed(boolean wasEmpty, SQLException failure) {
        if (wasEmpty) {
            undoAll();
        } else {
            doom(
                    "A statement failed outside any local transaction, which undoes the earlier work in '%s'."
                            + " To continue after such an error, run the statement in a @Transactional method",
                    failure);
        }
    }

    private SQLException explained(SQLException rejection) {
        return new SQLException(
                ("The database rejects this statement in %s. The usual cause is that it would commit, as DDL, TRUNCATE and"
                                + " procedures with their own transaction do. Run it with REQUIRES_NEW, or outside the call: %s")
                        .formatted(work, rejection.getMessage()),
                rejection.getSQLState(),
                rejection.getErrorCode(),
                rejection);
    }

    private boolean isWeakerThanPool() throws SQLException {
        Integer level = borrowed.isolation();
        return level != null && level < borrowed.originalIsolation();
    }

    private boolean isEmpty() {
        return changes == 0 && open.isEmpty();
    }

    private void undoAll() {
        warnIfCommittedEarly();
        try {
            restart(null);
        } catch (SQLException e) {
            doom("The work in '%s' cannot be rolled back separately", e);
        }
    }

    private void restart(@Nullable Integer isolation) throws SQLException {
        requireUsable();
        if (xa != null) {
            try {
                xa.restart(() -> borrowed.setIsolation(isolation));
            } catch (XAException e) {
                throw new SQLException("The branch of %s cannot be restarted".formatted(work), "25000", e);
            }
        } else {
            session.work().end();
            borrowed.connection().rollback();
            borrowed.setIsolation(isolation);
            session.work().begin();
        }
        rolledBackToSavepoint();
        changes = 0;
        hasOldSnapshot = false;
        isRolledBackByDatabase = false;
    }

    /** The resources of PostgreSQL and H2 change the commit mode without the pool noticing. */
    private void restore() throws SQLException {
        if (borrowed.namespace().wasChanged()) {
            session.physical().setAutoCommit(true);
        }
        borrowed.restore();
        if (session.physical().getAutoCommit() != borrowed.originalAutoCommit()) {
            session.physical().setAutoCommit(borrowed.originalAutoCommit());
        }
    }

    private void doom(String problem, @Nullable SQLException cause) {
        String message = problem.formatted(pool.participant().name());
        work.transaction()
                .setRollbackOnly(
                        cause == null
                                ? new TransactionRolledBackException(message)
                                : new TransactionRolledBackException(message + ": " + cause.getMessage(), cause));
    }

    /** A transaction of one handle. */
    final class LocalTransaction {

        private final @Nullable Savepoint savepoint;
        private final int changesBefore = changes;
        private final LocalSettings settings = new LocalSettings();

        private int ownChanges;

        private LocalTransaction(@Nullable Savepoint savepoint) {
            this.savepoint = savepoint;
        }

        void commit() throws SQLException {
            open.remove(this);
            hasOldSnapshot = true;
            try {
                requireUsable();
                settings.restore(borrowed.connection());
                if (savepoint != null) {
                    borrowed.connection().releaseSavepoint(savepoint);
                }
            } catch (SQLException e) {
                doom("A local transaction of '%s' cannot commit", e);
                throw e;
            }
        }

        /** Undoes its work, or else dooms the distributed transaction. Does not throw, which would hide the cause of the rollback. */
        void rollback() {
            open.remove(this);
            if (isEnded()) {
                return;
            }
            if (changes != changesBefore + ownChanges || (savepoint == null && !open.isEmpty())) {
                doom(
                        "A local transaction of '%s' rolled back, which would also undo the work of another connection",
                        null);
            } else if (savepoint == null) {
                undoAll();
            } else {
                undoSince(savepoint);
            }
        }

        private void undoSince(Savepoint start) {
            try {
                requireUsable();
                borrowed.connection().rollback(start);
                borrowed.connection().releaseSavepoint(start);
                rolledBackToSavepoint();
                changes = changesBefore;
            } catch (SQLException e) {
                doom("A local transaction of '%s' cannot be rolled back separately", e);
            }
        }
    }

    /** Votes read-only for a branch without work, which MySQL would prepare like any other. */
    private final class Resource extends DelegatingXaResource {

        Resource() {
            super(session.xaResource());
        }

        @Override
        public int prepare(Xid xid) throws XAException {
            if (hasWork()) {
                return super.prepare(xid);
            }
            rollback(xid);
            return XA_RDONLY;
        }
    }
}
