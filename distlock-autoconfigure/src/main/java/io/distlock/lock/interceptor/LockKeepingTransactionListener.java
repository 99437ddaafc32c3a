package io.distlock.lock.interceptor;

import io.distlock.lock.interceptor.call.AnnotatedLocks;
import io.distlock.lock.interceptor.call.Completion;
import io.distlock.lock.interceptor.call.OpenTransactions;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.ReactiveTransaction;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;

/**
 * Keeps locks until the transactions that began under them have completed. Most have when the annotated method returns. Exceptions are a
 * distributed transaction that waits for its decision, and the {@link OpenTransactions} of a cancelled call. Thread-safe.
 */
public final class LockKeepingTransactionListener implements TransactionExecutionListener {

    private final AnnotatedLocks annotatedLocks;
    private final OpenTransactions transactions;

    public LockKeepingTransactionListener(DistributedLockAdvisor advisor) {
        this.annotatedLocks = advisor.annotatedLocks();
        this.transactions = annotatedLocks.transactions();
    }

    @Override
    public void beforeBegin(TransactionExecution transaction) {
        // An idle lock is released on this thread, so only a reactive commit can overlap with that.
        transactions.beforeBegin(
                transaction,
                transaction instanceof ReactiveTransaction ? annotatedLocks.onThread() : annotatedLocks.exceptIdle());
    }

    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable beginFailure) {
        if (beginFailure == null) {
            transactions.begun(transaction);
        } else {
            transactions.ended(transaction);
        }
    }

    @Override
    public void beforeCommit(TransactionExecution transaction) {
        transactions.committing(transaction);
        keepUntilCompletion(transaction);
    }

    @Override
    public void afterCommit(TransactionExecution transaction, @Nullable Throwable commitFailure) {
        transactions.ended(transaction);
    }

    @Override
    public void beforeRollback(TransactionExecution transaction) {
        keepUntilCompletion(transaction);
    }

    @Override
    public void afterRollback(TransactionExecution transaction, @Nullable Throwable rollbackFailure) {
        transactions.ended(transaction);
    }

    private void keepUntilCompletion(TransactionExecution transaction) {
        // For a reactive transaction, the synchronizations of the thread belong to another one.
        if (!(transaction instanceof ReactiveTransaction)) {
            Completion.register(transaction, annotatedLocks);
        }
    }
}
