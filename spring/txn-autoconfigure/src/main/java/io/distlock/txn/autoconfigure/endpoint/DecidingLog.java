package io.distlock.txn.autoconfigure.endpoint;

import io.distlock.txn.TransactionId;
import io.distlock.txn.autoconfigure.RunningEngine;
import io.distlock.txn.spi.DecisionRecord;
import io.distlock.txn.spi.ForeignLogs;
import io.distlock.txn.spi.Resolution;
import java.util.Optional;

/**
 * The log that decides a transaction. Its methods block, and throw {@link io.distlock.txn.DecisionLogException} if it does not respond.
 * Thread-safe.
 *
 * @param engine whose participants may have branches of the transaction
 * @param remote the way to the initiating service; empty if the log is the engine's own
 */
record DecidingLog(RunningEngine engine, Optional<ForeignLogs> remote) {

    Optional<DecisionRecord> read(TransactionId id) {
        return remote.isPresent()
                ? LogAnswers.await(id.log(), remote.get().read(id)).decision()
                : LogAnswers.await(engine.name(), engine.log().read(id));
    }

    /** Records ABORT unless there is a decision. Another service's log records no writer. */
    Resolution abort(DecisionRecord abort) {
        TransactionId id = abort.transaction();
        return remote.isPresent()
                ? LogAnswers.await(id.log(), remote.get().abort(id))
                : LogAnswers.await(engine.name(), engine.log().abort(abort));
    }
}
