package io.distlock.txn.autoconfigure.advice;

import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.txn.autoconfigure.manager.JoinedResource;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import io.distlock.txn.engine.AdoptingTransaction;
import java.util.List;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;

/**
 * Reports a transaction that writes in an application that uses another lock library. Thread-safe.
 *
 * @param libraries the beans of such libraries
 */
record OtherLockCheck(List<String> libraries) implements TransactionExecutionListener {

    /** The check itself waits for the last flush. */
    @Override
    public void beforeCommit(TransactionExecution execution) {

        ThreadTransaction.current()
                .ifPresent(thread -> thread.joined(this, () -> new JoinedResource() {
                    @Override
                    public void beforeVotes() {
                        if (hasUncommittedWrites(thread)) {
                            thread.problems().reportAtCommit(TransactionProblem.OTHER_LOCK_LIBRARY, libraries);
                        }
                    }
                }));
    }

    /** TCC steps do not count, because they commit while the lock is held. */
    private static boolean hasUncommittedWrites(ThreadTransaction thread) {
        return thread.transaction() instanceof AdoptingTransaction transaction
                && (transaction.writes().hasWritten()
                        || (transaction.localBranch().isPresent()
                                && !thread.work().runsLocalTransactions()));
    }
}
