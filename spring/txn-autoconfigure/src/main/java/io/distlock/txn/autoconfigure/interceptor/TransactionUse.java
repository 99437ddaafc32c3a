package io.distlock.txn.autoconfigure.interceptor;

import io.distlock.txn.Transaction;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import io.distlock.txn.engine.RequiredWrites;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * What code has added to a transaction up to one moment, or between two, and a rollback would therefore discard.
 *
 * @param additions the uses of connections, the callbacks, which include locks and persistence contexts, and the required services
 * @param isMarked whether the transaction is marked for rollback, other than by its timeout
 */
record TransactionUse(Writes writes, int additions, boolean isMarked) {

    static final TransactionUse NONE = new TransactionUse(Writes.NONE, 0, false);

    static TransactionUse of(ThreadTransaction thread, TransactionStatus status) {
        Transaction transaction = thread.transaction();
        return new TransactionUse(
                Writes.of(thread),
                TransactionSynchronizationManager.getSynchronizations().size()
                        + thread.work().useCount()
                        + RequiredWrites.of(transaction)
                                .map(RequiredWrites::size)
                                .orElse(0),
                status.isRollbackOnly()
                        && (transaction.rollbackCause().isEmpty()
                                || !transaction.remaining().isZero()));
    }

    TransactionUse since(TransactionUse before) {
        return new TransactionUse(
                writes.since(before.writes), additions - before.additions, isMarked && !before.isMarked);
    }

    boolean exceeds(TransactionUse other) {
        return writes.since(other.writes).wereAttempted()
                || additions > other.additions
                || (isMarked && !other.isMarked);
    }
}
