package io.distlock.txn.autoconfigure.manager;

import io.distlock.spring.IsolationGuard;
import io.distlock.txn.Outcome;
import io.distlock.txn.Transaction;
import io.distlock.txn.autoconfigure.synchronization.DetachedCallbacks;
import io.distlock.txn.autoconfigure.synchronization.SynchronizationKind;
import io.distlock.txn.autoconfigure.synchronization.Synchronizations;
import io.distlock.txn.engine.TransactionProblems;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Collectors;
import org.springframework.transaction.support.ResourceHolderSynchronization;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionSynchronizationUtils;

/**
 * Calls {@code afterCompletion} only when every branch has acknowledged, also if the caller has gone on. A lock that is released earlier
 * would let others see old data. The call comes on another thread, except for synchronizations that give back resources of the caller's
 * thread. One that has resources there and elsewhere can be {@link AutoCloseable}: it is closed when the thread leaves.
 */
final class DeferredAfterCompletion {

    private DeferredAfterCompletion() {}

    /** To be called between the outcome and Spring's own call-backs, on the thread that ends the transaction. */
    static void arrange(Transaction transaction, Executor executor) {
        if (transaction.completion().toCompletableFuture().isDone()
                || !TransactionSynchronizationManager.isSynchronizationActive()) {
            return;
        }
        List<TransactionSynchronization> all = TransactionSynchronizationManager.getSynchronizations();
        List<TransactionSynchronization> late =
                all.stream().filter(DeferredAfterCompletion::canBeLate).toList();
        if (late.isEmpty()) {
            return;
        }
        List<TransactionSynchronization> detached = DetachedCallbacks.of(late, TransactionProblems.of(transaction))
                .leaveThread()
                .forRegistration();
        Iterator<TransactionSynchronization> next = detached.iterator();
        Synchronizations.replace(all.stream()
                .map(synchronization -> canBeLate(synchronization) ? new OnlyAfterCommit(next.next()) : synchronization)
                .toList());
        CompletableFuture<Boolean> threadIsDone = new CompletableFuture<>();
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCompletion(int status) {
                threadIsDone.complete(true);
            }
        });
        transaction.completion().thenAccept(outcome -> {
            // Callbacks share state with their afterCommit, so they wait for it. Locks do not, because it may be
            // waiting for them.
            boolean isEarly = !threadIsDone.isDone();
            Map<Boolean, List<TransactionSynchronization>> waits = detached.stream()
                    .collect(Collectors.partitioningBy(one -> isEarly && !(one instanceof IsolationGuard)));
            complete(waits.getOrDefault(false, List.of()), outcome, executor);
            var unused = threadIsDone.thenRun(() -> complete(waits.getOrDefault(true, List.of()), outcome, executor));
        });
    }

    private static void complete(
            List<TransactionSynchronization> synchronizations, Outcome outcome, Executor executor) {
        if (!synchronizations.isEmpty()) {
            run(
                    executor,
                    () -> TransactionSynchronizationUtils.invokeAfterCompletion(synchronizations, status(outcome)));
        }
    }

    /** Those that Spring has for connections and the like belong to the thread. */
    private static boolean canBeLate(TransactionSynchronization synchronization) {
        return !(synchronization instanceof ResourceHolderSynchronization)
                && !SynchronizationKind.of(synchronization).isOfSpring();
    }

    private static int status(Outcome outcome) {
        if (outcome instanceof Outcome.Committed) {
            return TransactionSynchronization.STATUS_COMMITTED;
        }
        return outcome instanceof Outcome.RolledBack
                ? TransactionSynchronization.STATUS_ROLLED_BACK
                : TransactionSynchronization.STATUS_UNKNOWN;
    }

    private static void run(Executor executor, Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException e) {
            task.run(); // shutting down, or too much to do: better here than never
        }
    }

    private record OnlyAfterCommit(TransactionSynchronization synchronization) implements TransactionSynchronization {

        @Override
        public int getOrder() {
            return synchronization.getOrder();
        }

        @Override
        public void afterCommit() {
            synchronization.afterCommit();
        }
    }
}
