package io.distlock.txn.autoconfigure.manager;

import io.distlock.txn.Outcome;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionCoordinator.Scope;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.RunningEngine;
import io.distlock.txn.engine.AdoptingTransaction;
import io.distlock.txn.engine.RequiredWrites;
import io.distlock.txn.engine.TransactionDetails;
import io.distlock.txn.engine.TransactionProblems;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The distributed transaction that is bound to this thread, with the resources that have joined it. Confined to the thread. */
public final class ThreadTransaction {

    private static final Object KEY = ThreadTransaction.class;

    private final RunningEngine engine;
    private final Transaction transaction;
    private final boolean isCoordinated;
    private final Map<Object, JoinedResource> joined = new LinkedHashMap<>();

    private @Nullable Scope scope;
    private int messageBranches;
    private int sentMessages;
    private int withdrawnMessages;
    private boolean ending;
    private boolean hasOutcome;
    private boolean isPlainJta;
    private boolean isRolledBack;

    private ThreadTransaction(RunningEngine engine, Transaction transaction, boolean isCoordinated) {
        this.engine = engine;
        this.transaction = transaction;
        this.isCoordinated = isCoordinated;
    }

    /** That of this thread; empty if there is none, or it is suspended. */
    public static Optional<ThreadTransaction> current() {
        return Optional.ofNullable((ThreadTransaction) TransactionSynchronizationManager.getResource(KEY));
    }

    /** Whether this thread is committing or rolling back the transaction, or has done so. */
    public static boolean isEnding(Transaction transaction) {
        return current()
                .filter(bound -> bound.transaction == transaction && bound.ending)
                .isPresent();
    }

    /** Begins a transaction, which can be a {@linkplain io.distlock.txn.engine.TransactionEngine#beginStandby standby}, and binds it to this thread. */
    static ThreadTransaction begin(RunningEngine engine, TransactionOptions options, boolean isStandby) {
        ThreadTransaction begun = new ThreadTransaction(engine, engine.begin(options, isStandby), true);
        begun.bind();
        return begun;
    }

    /** Begins the transaction of a {@code @Transactional} method or {@code UserTransaction} under JTA. */
    public static ThreadTransaction beginJta(RunningEngine engine, TransactionOptions options) {
        ThreadTransaction begun = begin(engine, options, false);
        begun.isPlainJta = true;
        return begun;
    }

    /** Binds a transaction to this thread that somebody else coordinates. */
    static ThreadTransaction join(RunningEngine engine, Transaction transaction) {
        ThreadTransaction joined = new ThreadTransaction(engine, transaction, false);
        joined.problems().reportTo(engine.problems());
        joined.bind();
        return joined;
    }

    public RunningEngine engine() {
        return engine;
    }

    public Transaction transaction() {
        return transaction;
    }

    public TransactionProblems problems() {
        return TransactionProblems.of(transaction);
    }

    /** Whether the engine decides on it, and not a coordinator in another service. */
    public boolean isCoordinated() {
        return isCoordinated;
    }

    /** Whether it was {@linkplain #beginJta begun through JTA}, and so commits where the application expects it to. */
    public boolean isPlainJta() {
        return isPlainJta;
    }

    /** Whether the thread's current work commits later than it would without a distributed transaction. */
    public boolean defersCommits() {
        return !isPlainJta && !ending && !RunningStep.isActive() && !isBypassed();
    }

    /** Whether it has committed or rolled back, so that the thread only runs its callbacks. */
    public boolean hasOutcome() {
        return hasOutcome;
    }

    /** Whether the thread is in a local transaction that is independent of this one. */
    public boolean isBypassed() {
        return joined().stream().anyMatch(JoinedResource::isBypassed);
    }

    /** Whether a rollback may undo something, here or in a called service. */
    public boolean mayHaveWritten() {
        int branches = transaction instanceof AdoptingTransaction adopting ? adopting.pendingBranches() : 1;
        return work().hasUncommittedWrites(branches > 0);
    }

    /** A branch for messages was opened. A local rollback withdraws the messages that it covers. */
    public void messageBranchOpened() {
        messageBranches++;
        work().messageBranchOpened();
    }

    /** A message was added to the transaction. */
    public void messageSent() {
        sentMessages++;
    }

    /** A local rollback has withdrawn a message. */
    public void messageWithdrawn() {
        withdrawnMessages++;
    }

    /** Counts the messages that a commit would include. */
    public int pendingMessages() {
        return sentMessages - withdrawnMessages;
    }

    /** Counts the TCC steps, calls and other participants that may have written. The application's own SQL does not change it. */
    public int otherBranches() {
        return transaction instanceof AdoptingTransaction adopting
                ? work().otherBranches(adopting) - messageBranches
                : 0;
    }

    /** Returns the work that the connection mode has attached. */
    public ConnectionWork work() {
        return (ConnectionWork) joined.getOrDefault(ConnectionWork.class, ConnectionWork.NONE);
    }

    /** Attaches the work of the connection mode, unless that has been done. */
    public void attach(Supplier<? extends ConnectionWork> work) {
        var unused = joined(ConnectionWork.class, work);
    }

    /** What has joined for the key, made if need be. */
    public JoinedResource joined(Object key, Supplier<? extends JoinedResource> maker) {
        JoinedResource present = joined.get(key);
        if (present == null) {
            present = maker.get();
            joined.put(key, present);
        }
        return present;
    }

    /** What has joined for the key, if anything. */
    public Optional<JoinedResource> joined(Object key) {
        return Optional.ofNullable(joined.get(key));
    }

    /** All that has joined. */
    public List<JoinedResource> joined() {
        return new ArrayList<>(joined.values());
    }

    /**
     * Commits, with what has joined; the transaction stays bound to the thread.
     *
     * @throws TransactionException in Spring's words, if it has not committed
     */
    public void commit() {
        Outcome outcome = end(true);
        DeferredAfterCompletion.arrange(transaction, engine.threads());
        OutcomeExceptions.afterCommit(transaction, outcome).ifPresent(ThreadTransaction::raise);
    }

    /**
     * Rolls back, with what has joined; the transaction stays bound to the thread.
     *
     * @throws TransactionException in Spring's words, if not all of it has rolled back
     */
    public void rollback() {
        Outcome outcome = end(false);
        DeferredAfterCompletion.arrange(transaction, engine.threads());
        OutcomeExceptions.afterRollback(transaction, outcome).ifPresent(ThreadTransaction::raise);
    }

    /** Ends the transaction with what has joined, and nothing else. */
    public Outcome end(boolean commit) {

        if (commit) {
            joined().forEach(JoinedResource::beforeCompletion);
        }
        if (commit && transaction.rollbackCause().isEmpty()) {
            RequiredWrites.of(transaction).ifPresent(RequiredWrites::check);
        }
        if (isPlainJta && !commit) {
            TransactionDetails.of(transaction).markPlainRollback();
        }
        ending = true;
        joined().forEach(JoinedResource::ending);
        if (commit && transaction.rollbackCause().isEmpty()) {
            joined().forEach(JoinedResource::beforeVotes);
        }
        Outcome outcome = complete(commit);
        hasOutcome = true;
        if (outcome instanceof Outcome.Committed) {
            joined().forEach(JoinedResource::committed);
        }
        if (!(outcome instanceof Outcome.Committed)) {
            problems().countRejections();
        }
        joined().forEach(JoinedResource::ended);
        return outcome;
    }

    /** Records that the transaction was rolled back before it was bound, which it then is only to reject further work. */
    public void markRolledBack() {
        isRolledBack = true;
    }

    private Outcome complete(boolean commit) {
        if (isRolledBack) {
            return new Outcome.RolledBack(transaction.id(), transaction.rollbackCause());
        }
        return commit ? transaction.commit() : transaction.rollback();
    }

    private static void raise(TransactionException news) {
        throw news;
    }

    private void bind() {
        scope = engine.bind(transaction);
        TransactionSynchronizationManager.bindResource(KEY, this);
    }

    /** Takes it off the thread for good. */
    public void leave() {
        TransactionSynchronizationManager.unbindResourceIfPossible(KEY);
        if (scope != null) {
            scope.close();
            scope = null;
        }
    }

    /**
     * Takes it off the thread for good, and rolls it back if nobody has ended it: after a {@link TransactionException} of a
     * synchronization before the commit Spring calls nothing but the clean-up.
     */
    public void close() {
        try {
            if (!ending) {
                end(false);
            }
        } finally {
            leave();
            joined().forEach(JoinedResource::closed);
        }
    }

    /** Takes it off the thread for now. */
    public void suspend() {
        joined().forEach(JoinedResource::suspend);
        leave();
    }

    /** Binds it to this thread again. */
    public void resume() {
        bind();
        List<JoinedResource> resources = joined();
        for (int i = resources.size() - 1; i >= 0; i--) {
            resources.get(i).resume();
        }
    }
}
