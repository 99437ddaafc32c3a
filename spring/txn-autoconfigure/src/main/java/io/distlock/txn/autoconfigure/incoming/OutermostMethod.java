package io.distlock.txn.autoconfigure.incoming;

import io.distlock.txn.autoconfigure.manager.CalledMethods;
import io.distlock.txn.autoconfigure.manager.ConnectionWork;
import io.distlock.txn.autoconfigure.manager.IncomingCall;
import io.distlock.txn.engine.TransactionProblems;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.TransactionTimedOutException;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionSynchronizationUtils;

/**
 * The method of an incoming call that would have begun a transaction if the call had carried none. Spring sees it as a mere participant, so
 * the transaction managers apply its attributes and give it its own sessions through this class. Confined to the thread of the call.
 */
final class OutermostMethod implements CalledMethods {

    private final IncomingCall call;
    private final CallWarnings warnings;
    private @Nullable Running running;
    private boolean hasWritten;
    private boolean hasIndependentWork;
    private boolean hasIndependentCommit;

    private record Running(
            TransactionStatus status, boolean readOnly, DataAccessScope scope, Optional<Future<?>> timer) {}

    OutermostMethod(IncomingCall call, CallWarnings warnings) {
        this.call = call;
        this.warnings = warnings;
    }

    @Override
    public void enter(DefaultTransactionStatus status, String name, Optional<Duration> timeout, Runnable apply) {
        if (running != null || !status.hasTransaction() || status.isNewTransaction()) {
            return;
        }
        apply.run();
        warnings.checkRouters(TransactionProblems.of(call));
        if (canCommit()) {
            ConnectionWork.current().beforeCalledMethod(status.isReadOnly());
        }
        running = new Running(
                status, status.isReadOnly(), new DataAccessScope(), timeout.map(limit -> call.limit(limit, name)));
        TransactionSynchronizationManager.setCurrentTransactionReadOnly(status.isReadOnly());
    }

    /** Flushes, so that a constraint violation surfaces in the method, and fails if the method has timed out. */
    @Override
    public void commit(DefaultTransactionStatus status) {
        Running ending = running;
        if (ending == null || ending.status() != status) {
            return;
        }
        try {
            if (canCommit()) {
                flush(ending);
            }
        } finally {
            leave(ending, true);
        }
        call.rollbackCause()
                .filter(TransactionTimedOutException.class::isInstance)
                .ifPresent(cause -> {
                    throw new UnexpectedRollbackException(String.valueOf(cause.getMessage()), cause);
                });
    }

    @Override
    public void rollback(DefaultTransactionStatus status) {
        if (running != null && running.status() == status) {
            // Spring has begun to complete the synchronizations that the method owns, and MyBatis fails on a second
            // attempt.
            leave(running, !status.isNewSynchronization());
        }
    }

    @Override
    public boolean isAfterWrite() {
        return hasWritten && running == null;
    }

    @Override
    public void suspendedBy(String method) {
        warnings.separateTransaction(method, TransactionProblems.of(call));
    }

    @Override
    public void independentBegun() {
        hasIndependentWork = true;
    }

    @Override
    public void independentCommitted() {
        hasIndependentCommit = true;
    }

    /** Whether the handler has run independent transactions, and all of them rolled back. */
    boolean isIndependentWorkUndone() {
        return hasIndependentWork && !hasIndependentCommit;
    }

    /** The handler has returned. */
    void beforeVote() {
        warnings.checkCallbacks(TransactionProblems.of(call));
        warnings.checkRouters(TransactionProblems.of(call));
        ConnectionWork.current().beforeVote(canCommit());
    }

    private void flush(Running method) {
        if (!method.readOnly()) {
            hasWritten = true;
            TransactionSynchronizationUtils.triggerFlush();
            ConnectionWork.current().flushCalledMethod();
        }
        method.scope().flush(method.readOnly());
    }

    private void leave(Running method, boolean closesScope) {
        running = null;
        method.timer().ifPresent(timer -> timer.cancel(false));
        TransactionSynchronizationManager.setCurrentTransactionReadOnly(false);
        try {
            ConnectionWork.current().afterCalledMethod();
        } finally {
            if (closesScope) {
                method.scope().close();
            }
        }
    }

    private boolean canCommit() {
        return call.rollbackCause().isEmpty();
    }
}
