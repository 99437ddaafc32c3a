package io.distlock.lock.autoconfigure.handle;

import io.distlock.lock.LockContext;
import io.distlock.lock.OnLost;
import io.distlock.lock.interceptor.DistributedLockAdvisor;
import io.distlock.lock.interceptor.LockBeginTransactionListener;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.DefaultTransactionStatus;

/**
 * Puts a distributed transaction that has just begun under the handles of its thread. Its manager is no bean, so it has no {@link
 * LockBeginTransactionListener}, but it calls the listeners that are beans. A manager that has both gets the same result. Thread-safe.
 *
 * @param onLost the setting for a lock name
 */
record HandleTransactionListener(DistributedLockAdvisor advisor, Function<String, OnLost> onLost)
        implements TransactionExecutionListener {

    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable beginFailure) {
        if (beginFailure == null
                && transaction instanceof DefaultTransactionStatus status
                && status.isNewTransaction()
                && !status.isReadOnly()
                && mayHaveHandles()) {
            advisor.data().keepHandles(onLost);
        }
    }

    /** A transaction of a bean's initialization must not create the parts of the advisor. */
    private boolean mayHaveHandles() {
        return advisor.annotatedLocks().open().arePresent()
                || !LockContext.current().equals(LockContext.empty());
    }
}
