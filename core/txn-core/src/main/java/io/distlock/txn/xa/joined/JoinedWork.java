package io.distlock.txn.xa.joined;

import io.distlock.txn.Transaction;
import io.distlock.txn.conflict.RowChanges;
import io.distlock.txn.conflict.TableConflicts;
import io.distlock.txn.engine.AdoptingTransaction;
import io.distlock.txn.log.jdbc.JdbcDecisionLog;
import io.distlock.txn.spi.LocalBranch;
import io.distlock.txn.sql.SessionVariable;
import io.distlock.txn.sql.StatementText;
import io.distlock.txn.xa.JoinedPool;
import io.distlock.txn.xa.LockWaits;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The work of one distributed transaction on {@linkplain JoinedPool ordinary pools}. The application gets handles that behave like pooled
 * connections, with local transactions and savepoints. What they commit stays in the pool's branch until the distributed transaction ends.
 * Confined to the thread of the transaction.
 */
public final class JoinedWork {

    /** What the framework that binds the transaction to its thread knows. */
    public interface Context {

        /** Whether work that begins now belongs to the distributed transaction, and is not meant to be independent of it. */
        boolean isJoining();

        /** Whether a transaction manager is beginning a local transaction that joins. */
        boolean isBeginningJoined();

        /** Identifies the innermost transaction of the thread if it is a joined local one, and is null otherwise. */
        default @Nullable Object innermostTransaction() {
            return null;
        }

        /** Whether frameworks see a transaction now, although no local one is open, and therefore leave the commit to it. */
        boolean leavesCommitsToTransaction();

        /** Whether the code that closes a connection is such a framework. Other code relies on the pool's rollback. */
        boolean isCalledByFramework();

        /** Called before a statement is created, or joined work unwraps the driver's connection. */
        void beforeStatement();

        /** Called before a connection is borrowed from the pool. May block. */
        default void borrowing(JoinedPool pool) throws SQLException {}

        /** Called when a connection that has not become that of a branch is back in the pool. */
        default void returned(JoinedPool pool) {}

        /** The log, if the branch of this pool can record the decision instead of being prepared. */
        Optional<JdbcDecisionLog> logIn(JoinedPool pool);

        /** Whether another service decides the outcome, so that every branch with writes has to be prepared. */
        default boolean isIncomingCall() {
            return false;
        }

        /** Enlists the branch that records the decision. */
        void enlist(LocalBranch branch);

        /** How long an independent transaction waits for a row lock while the branch of its pool has work. */
        Duration independentLockWait();

        /** Whether the calling code, such as an ID generator, relies on its own commit without declaring an independent transaction. */
        boolean isCalledByIsolatedWork();
    }

    /** Identifies a handle through {@link Connection#isWrapperFor}. */
    public interface Handle {

        /**
         * Returns the notes of the handle's branch for its current schema, which takes a query. The branch forgets them when a rollback may have
         * released its locks. An independent transaction gets a copy, and other work outside the branch an empty map.
         */
        Map<Object, Object> notes() throws SQLException;
    }

    private final Transaction transaction;
    private final Context context;
    private final LockWaits lockWaits;
    private final Map<JoinedPool, JoinedBranch> branches = new LinkedHashMap<>();
    private final Set<JoinedHandle> handles = new HashSet<>();
    private final Map<JoinedPool, TableConflicts> conflicts = new HashMap<>();
    private final List<Consumer<StatementText>> changeListeners = new ArrayList<>();
    private final List<StatementObserver> observers = new ArrayList<>();
    private int withdrawableBranches;
    private int hiddenWriteCount;
    private boolean isCommitting;

    public JoinedWork(Transaction transaction, Context context) {
        this.transaction = transaction;
        this.context = context;
        this.lockWaits = new LockWaits(transaction);
    }

    /** Adds a check, which sees only later events. */
    public void addObserver(StatementObserver observer) {
        observers.add(observer);
    }

    public LockWaits lockWaits() {
        return lockWaits;
    }

    /** Returns a handle. Borrows a connection, unless the handle can use that of the branch. */
    public Connection getConnection(JoinedPool pool) throws SQLException {
        boolean joins = context.isJoining();
        boolean isIsolated = joins && context.isCalledByIsolatedWork();
        Map<SessionVariable, Optional<Object>> inherited = branchOf(pool)
                .filter(any -> joins)
                .map(JoinedBranch::inheritedVariables)
                .orElse(Map.of());
        // Spring can pass such a handle on to other code, so each use is checked again.
        return JoinedHandle.open(
                this,
                pool,
                new HandleSession(observers, inherited),
                () -> isIsolated && context.isCalledByIsolatedWork()
                        ? JoinedHandle.Role.ISOLATED
                        : JoinedHandle.Role.BY_CONTEXT);
    }

    /** Returns a handle whose statements join the branch, whatever the context says. */
    public Connection getBranchConnection(JoinedPool pool) throws SQLException {
        Connection handle =
                JoinedHandle.open(this, pool, new HandleSession(observers, Map.of()), () -> JoinedHandle.Role.BRANCH);
        handle.setAutoCommit(true);
        return handle;
    }

    /** The pools whose branches hold work, in the order of their first use. */
    public List<JoinedPool> poolsWithWork() {
        return branches.keySet().stream()
                .filter(pool -> branchOf(pool).filter(JoinedBranch::hasWork).isPresent())
                .toList();
    }

    /** Whether a branch holds work, or has run a write that was undone. */
    public boolean hasWritten() {
        return branches.values().stream().anyMatch(JoinedBranch::hasWritten);
    }

    /** See {@link io.distlock.txn.conflict.BranchWrites#mayInclude}. */
    public boolean mayHaveWritten(Predicate<String> tables, boolean includesInserts) {
        return branches.values().stream()
                .anyMatch(branch -> branch.hasWork() && branch.writes().mayInclude(tables, includesInserts));
    }

    /** See {@link TableConflicts#hasWritingRoutine}. False if the server reports that no row has changed. */
    public boolean hasWritingRoutine() {
        return branches.values().stream()
                .filter(JoinedBranch::hasWork)
                .anyMatch(branch -> branch.isEnded() // no connection is left to ask
                        || (conflictsOf(branch.pool())
                                        .hasWritingRoutine(branch.borrowed().connection(), branch.writes())
                                && branch.mayHaveChangedRows()));
    }

    /** The listener gets each statement other than a plain read. An empty one stands for a use of the driver's API. */
    public void onChange(Consumer<StatementText> listener) {
        changeListeners.add(listener);
    }

    /** Runs an action if an open local transaction rolls back, entirely or to an earlier savepoint. It can run once for each. */
    public void onLocalRollback(Runnable action) {
        handles.forEach(handle -> handle.onRollback(action));
    }

    /** A rollback can discard a batch before it runs. */
    void batchQueued() {
        hiddenWriteCount += context.isJoining() ? 1 : 0;
    }

    void changing(StatementText text) {
        hiddenWriteCount += text.mayHideWrite() ? 1 : 0;
        changeListeners.forEach(listener -> listener.accept(text));
    }

    /** Whether a write was sent, even if it failed or was rolled back. */
    public boolean hasAttemptedWrites() {
        return branches.values().stream().anyMatch(branch -> branch.writes().wasAttempted());
    }

    /** Whether a write has succeeded and was not rolled back. Row locks and settings do not count. */
    public boolean hasRemainingWrites() {
        return branches.values().stream().anyMatch(branch -> branch.writes().remains());
    }

    /** Counts the statements that have changed rows, and were not rolled back. */
    public RowChanges.Count rowChanges() {
        RowChanges.Count total = RowChanges.Count.NONE;
        for (JoinedBranch branch : branches.values()) {
            total = total.plus(branch.writes().rowChanges().count());
        }
        return total;
    }

    /** Counts additions to batches, and the statements that {@linkplain StatementText#mayHideWrite may hide a write}. It only grows. */
    public int hiddenWriteCount() {
        return hiddenWriteCount;
    }

    /** Counts the statements that have certainly written. It only grows. */
    public int writeCount() {
        return sum(JoinedBranch::writeCount);
    }

    /** Also counts those that may have written. */
    public int changeCount() {
        return sum(JoinedBranch::changeCount);
    }

    /** Avoids a stream, because each annotated method takes these counts several times. */
    private int sum(ToIntFunction<JoinedBranch> count) {
        int total = 0;
        for (JoinedBranch branch : branches.values()) {
            total += count.applyAsInt(branch);
        }
        return total;
    }

    /** The application has finished. Asks the servers about XA branches whose SQL does not prove whether they have written. */
    public void verifyWrites() {
        branches.values().stream().filter(JoinedBranch::isXa).forEach(branch -> branch.verifyAtEnd(isCommitting));
    }

    /** Whether a branch on MySQL or MariaDB has read at {@code REPEATABLE READ}, and cannot take a new snapshot now. */
    public boolean hasInnoDbSnapshot() throws SQLException {
        for (JoinedBranch branch : branches.values()) {
            if (branch.hasInnoDbSnapshot()) {
                return true;
            }
        }
        return false;
    }

    /** Counts the transaction's branches that may still commit, apart from those of these pools. */
    public int otherBranches() {
        int own = sum(branch -> branch.isXa() && !branch.isWithdrawn() ? 1 : 0);
        return transaction instanceof AdoptingTransaction adopting ? adopting.pendingBranches() - own : 0;
    }

    /** Counts those of the {@linkplain #otherBranches other branches} that a local rollback cannot undo. */
    public int irreversibleBranches() {
        return otherBranches() - withdrawableBranches;
    }

    /** Records that a branch was opened from which a local rollback withdraws its own work. */
    public void withdrawableBranchOpened() {
        withdrawableBranches++;
    }

    /** Dooms the transaction if a handle has work that it neither committed nor rolled back. */
    public void beforeCompletion() {
        isCommitting = true;
        branches.values().forEach(JoinedBranch::requireCompleted);
        verifyWrites();
    }

    /** Called last before the transaction ends. */
    public void ending() {
        for (StatementObserver observer : observers) {
            observer.ending();
            if (!isCommitting || transaction.rollbackCause().isPresent()) {
                branches.values().forEach(observer::beforeRollback);
            }
        }
    }

    /**
     * Handles work in a pool that never prepares. If it is the only work of the coordinator, the branches that have only read end now, so that
     * it commits in one phase. Otherwise, the transaction is doomed before any branch votes.
     */
    public void beforeVotes() {
        Optional<JoinedBranch> writer = branches.values().stream()
                .filter(JoinedBranch::hasWorkThatCannotPrepare)
                .findFirst();
        if (writer.isEmpty() || !(transaction instanceof AdoptingTransaction adopting)) {
            return;
        }
        // The branch of the log's database has not been verified yet.
        branches.values().stream().filter(branch -> !branch.isXa()).forEach(branch -> branch.verifyAtEnd(true));
        if (context.isIncomingCall() || otherBranches() > 0 || sum(branch -> branch.hasWork() ? 1 : 0) > 1) {
            writer.get().rejectPrepare();
        } else if (transaction.rollbackCause().isEmpty()) {
            branches.values().stream()
                    .filter(branch -> !branch.hasWork())
                    .forEach(branch -> branch.endUnchanged(adopting));
        }
    }

    public Transaction transaction() {
        return transaction;
    }

    List<StatementObserver> observers() {
        return observers;
    }

    public Context context() {
        return context;
    }

    /** The open handles. */
    public Collection<StatementObserver.Handle> openHandles() {
        return Collections.unmodifiableSet(handles);
    }

    Set<JoinedHandle> handles() {
        return handles;
    }

    Optional<JoinedBranch> branchOf(JoinedPool pool) {
        return Optional.ofNullable(branches.get(pool));
    }

    /** Begins the branch of a pool on a connection, which it takes over even if it fails. */
    JoinedBranch begin(JoinedPool pool, BorrowedConnection connection, @Nullable Integer isolation)
            throws SQLException {
        JoinedBranch branch = JoinedBranch.begin(this, pool, connection, isolation);
        branches.put(pool, branch);
        if (transaction instanceof AdoptingTransaction adopting) {
            TableConflicts tables = conflictsOf(pool);
            adopting.writes().track(pool.database(), branch::hasWork, () -> branch.writes()
                    .changes()
                    .map(tables::withReads));
        }
        return branch;
    }

    /** The same object records the reads that a call reports to its caller. */
    public TableConflicts conflictsOf(JoinedPool pool) {
        return conflicts.computeIfAbsent(pool, JoinedPool::newTableConflicts);
    }

    @Override
    public String toString() {
        return "Transaction '%s' (%s)".formatted(transaction.options().name(), transaction.id());
    }
}
