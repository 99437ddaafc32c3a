package io.distlock.txn.autoconfigure.local;

import io.distlock.spring.settings.StrictMode;
import io.distlock.txn.Transaction;
import io.distlock.txn.autoconfigure.manager.ConnectionWork;
import io.distlock.txn.autoconfigure.manager.IncomingCall;
import io.distlock.txn.autoconfigure.manager.JoinedResource;
import io.distlock.txn.autoconfigure.manager.RunningStep;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import io.distlock.txn.autoconfigure.synchronization.SynchronizationKind;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Warns about SQL that ran in a distributed transaction but outside any local one, where neither JTA nor joined connections cover it. The
 * evidence is the synchronization that Spring registers for such a connection, also for MyBatis. It does not distinguish reads from writes,
 * so strict mode rejects nothing. Confined to the thread of the transaction.
 */
final class AutoCommittedSql implements ConnectionWork {

    private static final Log logger = LogFactory.getLog(AutoCommittedSql.class);

    private final ThreadTransaction distributed;
    private final StrictMode warnings;
    private Origin origin = Origin.NONE;
    private boolean isCommitting;

    /** Which code first obtained a connection outside a local transaction. Later code shares it without a trace. */
    private enum Origin {
        NONE,
        TRY_METHOD,
        APPLICATION
    }

    AutoCommittedSql(ThreadTransaction distributed, StrictMode warnings) {
        this.distributed = distributed;
        this.warnings = warnings;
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
    }

    /** An incoming call without branches never learns the outcome, so it warns at its vote. */
    @Override
    public void ended() {
        if (origin != Origin.APPLICATION) {
            return;
        }
        Transaction transaction = distributed.transaction();
        if (transaction instanceof IncomingCall) {
            warnings.report(
                    logger,
                    "An incoming call ran SQL outside any @Transactional method. Its writes commit at once, and stay if the caller rolls back.",
                    "Make writes a TCC participant, or set distlock.txn.services so that all SQL joins the transaction. Mark reads"
                            + " @Transactional(readOnly = true).");
        } else if (!isCommitting || transaction.rollbackCause().isPresent()) {
            warnings.report(
                    logger,
                    "Transaction '%s' ran SQL outside any @Transactional method and rolled back. Any writes of that SQL have committed and stay."
                            .formatted(transaction.options().name()),
                    "Add @Transactional, with readOnly = true if it only reads, or set distlock.txn.services so that all SQL joins the"
                            + " transaction.");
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
