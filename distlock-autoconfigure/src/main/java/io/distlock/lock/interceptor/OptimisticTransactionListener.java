package io.distlock.lock.interceptor;

import io.distlock.lock.interceptor.call.LateWrites;
import io.distlock.lock.interceptor.optimistic.OptimisticAttempt;
import io.distlock.lock.interceptor.optimistic.OptimisticAttempts;
import io.distlock.spring.DeferredCommit;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;

/**
 * Marks the resources of optimistic calls as the last step before a commit, and refuses the commit after a conflict: the
 * exception makes Spring's transaction managers roll back. Thread-safe.
 */
public final class OptimisticTransactionListener implements TransactionExecutionListener {

    private final OptimisticAttempts attempts;

    public OptimisticTransactionListener(DistributedLockAdvisor advisor) {
        this.attempts = advisor.attempts();
    }

    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable beginFailure) {
        attempts.transactionBegun();
    }

    /**
     * Does nothing outside of optimistic calls.
     *
     * @throws io.distlock.lock.OptimisticConflictException if others have changed a resource since its version was read
     * @throws io.distlock.lock.LockStoreException if the store did not answer
     */
    @Override
    public void beforeCommit(TransactionExecution transaction) {
        if (attempts.areUnderWay() && !DeferredCommit.isDeferred(transaction) && !transaction.isRollbackOnly()) {
            LateWrites.flush(transaction);
            attempts.forEach(attempt -> attempt.beforeCommit(transaction.isReadOnly()));
            attempts.forEach(OptimisticAttempt::requireMarkValid); // another one may have taken long
        }
    }

    /** A commit that failed here may still take effect: its resources stay marked until the lease is over. */
    @Override
    public void afterCommit(TransactionExecution transaction, @Nullable Throwable commitFailure) {
        if (attempts.areUnderWay() && !DeferredCommit.isDeferred(transaction)) {
            attempts.forEach(
                    commitFailure == null ? OptimisticAttempt::afterCommit : OptimisticAttempt::outcomeUnknown);
        }
    }

    @Override
    public void afterRollback(TransactionExecution transaction, @Nullable Throwable rollbackFailure) {
        if (!DeferredCommit.isDeferred(transaction)) {
            attempts.forEach(
                    rollbackFailure == null ? OptimisticAttempt::afterRollback : OptimisticAttempt::outcomeUnknown);
        }
    }
}
