package io.distlock.spring;

import java.sql.Connection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Tells locks that the writes of this thread become visible only with a distributed transaction, whatever local transactions commit before
 * then. Bound as a transaction resource, with this type as its key. Confined to the thread.
 */
public interface DeferredCommit {

    /** The distributed transaction of this thread, also while independent work runs inside it. */
    static Optional<DeferredCommit> bound() {
        return Optional.ofNullable(
                (DeferredCommit) TransactionSynchronizationManager.getResource(DeferredCommit.class));
    }

    /** The distributed transaction that work on this thread joins now. */
    static Optional<DeferredCommit> joining() {
        return bound().filter(DeferredCommit::isJoining);
    }

    /** Whether this thread has a transaction whose end can be observed: a local one, or the distributed one that its writes join. */
    static boolean isTransactionActive() {
        return isSpringTransactionActive() || joining().isPresent();
    }

    /** The distributed transaction that work on this thread joins, unless Spring has a transaction there. */
    static Optional<DeferredCommit> withoutSpringTransaction() {
        return isSpringTransactionActive() ? Optional.empty() : joining();
    }

    /** Adds a synchronization to the {@linkplain #isTransactionActive active transaction}. */
    static void register(TransactionSynchronization synchronization) {
        withoutSpringTransaction()
                .ifPresentOrElse(
                        commit -> commit.add(synchronization),
                        () -> TransactionSynchronizationManager.registerSynchronization(synchronization));
    }

    /** Whether a transaction is a local one whose commit makes nothing visible. */
    static boolean isDeferred(TransactionExecution transaction) {
        return bound().filter(commit -> commit.defers(transaction)).isPresent();
    }

    /** Whether a branch on MySQL or MariaDB has read at {@code REPEATABLE READ}, and further work would share that snapshot. */
    boolean hasInnoDbSnapshot();

    /** Whether work that begins now belongs to the distributed transaction. */
    boolean isJoining();

    boolean defers(TransactionExecution transaction);

    /**
     * Returns a map for notes about the locks that a connection has taken in its database. Later connections to the same branch and schema get
     * the same map, which is emptied when a rollback may have released them. Independent work there gets a copy, and any other connection a new one.
     */
    Map<Object, Object> notesOf(Connection connection);

    /** Those that were {@linkplain #add added}. */
    List<TransactionSynchronization> synchronizations();

    /** Adds a synchronization to the distributed transaction while Spring has no transaction on the thread. */
    void add(TransactionSynchronization synchronization);

    private static boolean isSpringTransactionActive() {
        return TransactionSynchronizationManager.isSynchronizationActive()
                && TransactionSynchronizationManager.isActualTransactionActive();
    }
}
