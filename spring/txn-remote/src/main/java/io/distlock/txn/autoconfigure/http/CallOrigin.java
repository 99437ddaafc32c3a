package io.distlock.txn.autoconfigure.http;

import io.distlock.txn.Transaction;
import io.distlock.txn.autoconfigure.manager.CallbackFrames;
import io.distlock.txn.autoconfigure.manager.OptionalCalls;
import io.distlock.txn.autoconfigure.manager.RunningStep;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import io.distlock.txn.engine.TransactionProblems;
import java.util.Optional;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The code on whose behalf a call is made, captured on its thread so that another thread can send the call. Immutable.
 *
 * @param step the try that makes the call
 * @param isOptional whether the transaction may commit after the call has failed
 * @param isSeparate whether the code runs in a separate local transaction or a callback, whose work no rollback is expected to undo
 */
public record CallOrigin(Transaction transaction, Optional<RunningStep> step, boolean isOptional, boolean isSeparate) {

    /** Describes the code that this thread is running in the transaction. */
    public static CallOrigin of(Transaction transaction) {
        // Under JTA, a callback's @Transactional method has a transaction of its own.
        boolean isSeparate = ThreadTransaction.current()
                .map(thread -> thread.isBypassed() || (thread.isPlainJta() && CallbackFrames.isInAnyCallback()))
                .orElseGet(() -> isInWritingTransaction() || CallbackFrames.isInAnyCallback());
        return new CallOrigin(transaction, RunningStep.current(), OptionalCalls.areIn(transaction), isSeparate);
    }

    /** Adds the step or local transaction that has begun on the thread to which this origin was carried. */
    CallOrigin onThisThread() {
        return new CallOrigin(transaction, RunningStep.current(), isOptional, isSeparate || isInWritingTransaction());
    }

    private static boolean isInWritingTransaction() {
        return TransactionSynchronizationManager.isActualTransactionActive()
                && !TransactionSynchronizationManager.isCurrentTransactionReadOnly();
    }

    /** Whether the application expects a rollback to undo the request. A cancel method undoes those of a try. */
    boolean needsRollback(OutgoingRequest request) {
        return !request.isSafe()
                && step.isEmpty()
                && !TransactionProblems.of(transaction).isHandedOver();
    }
}
