package io.distlock.txn.autoconfigure.interceptor;

import io.distlock.txn.Transaction;
import io.distlock.txn.autoconfigure.joined.ThreadEntities;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import io.distlock.txn.autoconfigure.synchronization.SynchronizationKind;
import io.distlock.txn.engine.RequiredWrites;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * What code has added to a transaction up to one moment, or between two, and a rollback would therefore discard.
 *
 * @param additions the statements other than plain reads, the callbacks, which include locks, and the required services
 * @param isMarked whether the transaction is marked for rollback, other than by its timeout
 */
record TransactionUse(Writes writes, int additions, boolean isMarked) {

    static final TransactionUse NONE = new TransactionUse(Writes.NONE, 0, false);

    static TransactionUse of(ThreadTransaction thread, TransactionStatus status) {
        Transaction transaction = thread.transaction();
        int callbacks = 0;
        boolean hasContext = false;
        for (TransactionSynchronization one : TransactionSynchronizationManager.getSynchronizations()) {
            SynchronizationKind kind = SynchronizationKind.of(one);
            callbacks += kind.isDataAccess() ? 0 : 1;
            hasContext |= kind.isOrm();
        }
        return new TransactionUse(
                Writes.of(thread)
                        .plus(hasContext && ThreadEntities.mayHaveUnflushedChanges() ? Writes.UNFLUSHED : Writes.NONE),
                callbacks
                        + thread.work().useCount()
                        + RequiredWrites.of(transaction)
                                .map(required -> required.services().size())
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
