package io.distlock.txn.autoconfigure.joined;

import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.txn.Transaction;
import io.distlock.txn.autoconfigure.database.Route;
import io.distlock.txn.autoconfigure.manager.CacheCallback;
import io.distlock.txn.autoconfigure.manager.IncomingCall;
import io.distlock.txn.autoconfigure.synchronization.SynchronizationKind;
import io.distlock.txn.autoconfigure.synchronization.Synchronizations;
import io.distlock.txn.engine.TransactionProblems;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Reports callbacks of local transactions that run at another time than their code expects. Confined to the thread of the transaction. */
final class DeferredCallbackCheck implements LocalTransactionObserver {

    private final Transaction transaction;
    private final JoinedDataSources dataSources;
    private final Map<DataSource, Route> routesOfCallbacks = new HashMap<>();

    DeferredCallbackCheck(Transaction transaction, JoinedDataSources dataSources) {
        this.transaction = transaction;
        this.dataSources = dataSources;
    }

    @Override
    public void localCommitted(DefaultTransactionStatus status, Collection<TransactionExecutionListener> listeners) {
        if (!(transaction instanceof IncomingCall) && hasApplicationCallbacks()) { // a call warns of any route
            dataSources.currentRoutes().forEach(route -> routesOfCallbacks.putIfAbsent(route.target(), route));
        }
        listeners.stream()
                .filter(listener -> !status.isReadOnly() && actsAfterCommit(listener))
                .forEach(listener -> TransactionProblems.of(transaction)
                        .reportAtCommitWithName(
                                JoinedProblem.EXECUTION_LISTENER,
                                listener.getClass().getName()));
    }

    @Override
    public void ending() {
        if (routesOfCallbacks.values().stream()
                .anyMatch(route -> route.changedTarget().isPresent() || route.isCleared())) {
            TransactionProblems.of(transaction).reportAtCommitWithName(JoinedProblem.ROUTE_OF_CALLBACK);
        }
    }

    private static boolean hasApplicationCallbacks() {
        return TransactionSynchronizationManager.isSynchronizationActive()
                && TransactionSynchronizationManager.getSynchronizations().stream()
                        .anyMatch(one -> !(one instanceof JoinedScope)
                                && !(one instanceof CacheCallback)
                                && SynchronizationKind.of(one).runsApplicationCode()
                                && Synchronizations.followsOutcome(one));
    }

    /** Those of distlock know which commits are deferred. */
    private static boolean actsAfterCommit(TransactionExecutionListener listener) {
        try {
            Class<?> implementer = listener.getClass()
                    .getMethod("afterCommit", TransactionExecution.class, Throwable.class)
                    .getDeclaringClass();
            return implementer != TransactionExecutionListener.class
                    && Stream.of("io.distlock.lock.", "io.distlock.txn.autoconfigure.messaging.")
                            .noneMatch(implementer.getName()::startsWith);
        } catch (NoSuchMethodException | LinkageError cannotInspect) {
            return false;
        }
    }
}
