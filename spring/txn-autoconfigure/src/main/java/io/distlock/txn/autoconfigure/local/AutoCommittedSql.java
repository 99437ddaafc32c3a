package io.distlock.txn.autoconfigure.local;

import io.distlock.diagnostics.catalog.LocalProblem;
import io.distlock.txn.Transaction;
import io.distlock.txn.autoconfigure.manager.ConnectionWork;
import io.distlock.txn.autoconfigure.manager.IncomingCall;
import io.distlock.txn.autoconfigure.manager.JoinedResource;
import io.distlock.txn.autoconfigure.manager.RunningStep;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import io.distlock.txn.autoconfigure.synchronization.SynchronizationKind;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Warns about SQL that ran in a distributed transaction but outside any local one, where neither JTA nor joined connections cover it. The
 * evidence is the synchronization that Spring registers for such a connection, also for MyBatis. It does not distinguish reads from writes,
 * so it only warns. Confined to the thread of the transaction.
 */
final class AutoCommittedSql implements ConnectionWork {

    private final ThreadTransaction distributed;

    private Origin origin = Origin.NONE;
    private boolean isCommitting;

    /** Which code first obtained a connection outside a local transaction. Later code shares it without a trace. */
    private enum Origin {
        NONE,
        TRY_METHOD,
        APPLICATION
    }

    AutoCommittedSql(ThreadTransaction distributed) {
        this.distributed = distributed;
    }

    @Override
    public boolean hasUncommittedWrites(boolean hasBranches) {
        return hasBranches
                || distributed.joined().stream()
                        .anyMatch(resource -> resource instanceof LocalTransactionBranch local && local.isBranch());
    }

    @Override
    public void beforeCompletion() {
        isCommitting = true;
    }

    @Override
    public void ending() {
        inspectSynchronizations();
        if (origin == Origin.APPLICATION && distributed.transaction() instanceof IncomingCall) {
            distributed.problems().reportAtCommit(LocalProblem.CALL_WITHOUT_TRANSACTION);
        }
    }

    /** An incoming call without branches never learns the outcome, so it warns at its vote. */
    @Override
    public void ended() {
        Transaction transaction = distributed.transaction();
        if (origin == Origin.APPLICATION
                && !(transaction instanceof IncomingCall)
                && (!isCommitting || transaction.rollbackCause().isPresent())) {
            distributed
                    .problems()
                    .report(
                            LocalProblem.SQL_WITHOUT_TRANSACTION,
                            transaction.options().name());
        }
    }

    @Override
    public void inspectSynchronizations() {
        if (origin == Origin.NONE
                && TransactionSynchronizationManager.isSynchronizationActive()
                && TransactionSynchronizationManager.getSynchronizations().stream()
                        .anyMatch(SynchronizationKind.CONNECTION::matches)
                && distributed.joined().stream().noneMatch(JoinedResource::isBypassed)) {
            origin = RunningStep.isActive() ? Origin.TRY_METHOD : Origin.APPLICATION;
        }
    }
}
