package io.distlock.txn.autoconfigure.manager;

import io.distlock.txn.BranchId;
import io.distlock.txn.Transaction;
import io.distlock.txn.conflict.RowChanges;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;

/** The transaction of a call from another service, which that service decides. */
public interface IncomingCall extends Transaction {

    /** The call that this thread works for. */
    static Optional<IncomingCall> current() {
        return ThreadTransaction.current()
                .map(ThreadTransaction::transaction)
                .filter(IncomingCall.class::isInstance)
                .map(IncomingCall.class::cast);
    }

    /** Identifies this delivery of the call. */
    BranchId branch();

    /** Whether it is certain that no earlier call of the transaction has reached this service. */
    boolean isFirst();

    /** Whether the caller has described the earlier writes of the transaction. Older versions and some transports do not. */
    boolean knowsEarlierWrites();

    /** Counts the row changes and TCC tries of this service that a commit would keep. Call it on the thread of the call. */
    RowChanges.Count remainingWrites();

    /** Unless the result is cancelled first, dooms the call after the timeout and aborts its running statements. */
    Future<?> limit(Duration timeout, String method);

    /** Tracks the transactional methods that the call runs. */
    CalledMethods methods();
}
