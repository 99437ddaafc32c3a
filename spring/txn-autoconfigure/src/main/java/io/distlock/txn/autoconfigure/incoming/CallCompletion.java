package io.distlock.txn.autoconfigure.incoming;

import static org.springframework.transaction.support.TransactionSynchronization.STATUS_COMMITTED;
import static org.springframework.transaction.support.TransactionSynchronization.STATUS_ROLLED_BACK;
import static org.springframework.transaction.support.TransactionSynchronization.STATUS_UNKNOWN;

import io.distlock.concurrent.Waits;
import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.spring.CallerContext;
import io.distlock.spring.EarlierCalls;
import io.distlock.spring.IsolationGuard;
import io.distlock.txn.BranchId;
import io.distlock.txn.autoconfigure.database.LocalXaBranches;
import io.distlock.txn.autoconfigure.manager.CacheCallback;
import io.distlock.txn.autoconfigure.synchronization.DetachedCallbacks;
import io.distlock.txn.autoconfigure.synchronization.Synchronizations;
import io.distlock.txn.engine.BranchCalls;
import io.distlock.txn.engine.SubordinateTransaction;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.xa.OutcomeMarkers;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Completes the synchronizations of one incoming call with the outcome of its branch.
 *
 * <p>The decision log is no evidence of that outcome, because a COMMIT is collected once all branches acknowledge it. The evidence is the
 * status of a TCC branch or, with XA only, a marker row. Confined to one thread at a time.
 */
final class CallCompletion implements EarlierCalls {

    private static final Log logger = LogFactory.getLog(CallCompletion.class);

    private final SubordinateTransaction call;
    private final BranchCalls participants;
    private final Optional<LocalXaBranches> xa;

    private final Set<Object> boundBefore =
            Set.copyOf(TransactionSynchronizationManager.getResourceMap().keySet());
    private boolean needsOutcome;
    private boolean reliesOnBranches;
    private OutcomeMarkers.@Nullable Marker marker;
    private @Nullable DetachedCallbacks guards;
    private @Nullable DetachedCallbacks callbacks;

    /** To be created on the thread of the call, before its transaction begins. */
    CallCompletion(SubordinateTransaction call, BranchCalls participants, Optional<LocalXaBranches> xa) {
        this.call = call;
        this.participants = participants;
        this.xa = xa;
    }

    @Override
    public void rejectIfTheyMayHold(String lock) {
        List<BranchId> siblings;
        try {
            siblings = xa.isPresent() ? xa.get().siblingsOf(call.branch()) : List.of();
        } catch (Exception e) {
            throw doom(new IllegalTransactionStateException(
                    "Lock '%s' is busy, and prepared branches cannot be listed".formatted(lock), e));
        }
        if (!siblings.isEmpty()) {
            throw doom(CallProblem.LOCK_HELD_BY_EARLIER_CALL.rejection(
                    IllegalTransactionStateException::new, lock, siblings));
        }
    }

    /** Ensures that the outcome can be determined later, if a callback needs it. A failure makes the call vote no. */
    void beforeVote() {
        Optional<TransactionSynchronization> callback = TransactionSynchronizationManager.getSynchronizations().stream()
                .filter(synchronization ->
                        !onlyGuards(synchronization) && Synchronizations.followsOutcome(synchronization))
                .min(Comparator.comparing(CacheCallback.class::isInstance));
        needsOutcome = callback.isPresent();
        reliesOnBranches = !rememberingBranches().isEmpty();
        if (callback.isEmpty() || reliesOnBranches) {
            return;
        }
        try {
            boolean canMark = xa.filter(LocalXaBranches::canPrepare).isPresent();
            marker = canMark ? xa.get().mark(call.branch()).orElse(null) : null;
            if (marker == null && !(callback.get() instanceof CacheCallback)) {
                call.problems()
                        .application()
                        .report(
                                CallProblem.UNRECORDED_OUTCOME,
                                callback.get().getClass().getName(),
                                canMark
                                        ? "Create table distlock_txn_branch in the primary XA database from io/distlock/txn/branch-<platform>.sql, or set distlock.initialize-schema=always."
                                        : "Call a @TccParticipant in the same request, or set distlock.txn.services (or distlock.txn.xa.enabled=true for JTA).");
            }
        } catch (Exception e) {
            logger.warn(
                    "Branch %s rolls back, because its outcome cannot be recorded for callbacks"
                            .formatted(call.branch()),
                    e);
            call.setRollbackOnly(e);
        }
    }

    /** The call has voted yes. Locks wait only for XA work, whose writes are not visible yet. */
    void voted() {
        if (call.ownBranches().stream().noneMatch(this::isXa)) {
            guards = DetachedCallbacks.take(CallCompletion::onlyGuards, call.problems(), false)
                    .leaveThread();
        }
        callbacks = DetachedCallbacks.take(synchronization -> true, call.problems(), false)
                .leaveThread();
    }

    /** The transaction has left this thread. */
    void leave(BranchWatcher watcher) {
        if (guards != null && !guards.isEmpty()) {
            run(guards, STATUS_UNKNOWN);
        }
        DetachedCallbacks waiting = callbacks;
        if (waiting != null && !waiting.isEmpty()) {
            waiting.takeResourcesExcept(boundBefore);
            waiting.takeRemainingThreadLocals();
            watcher.watch(call.branch(), call.ownBranches(), participants, CallerContext.of(() -> complete(waiting)));
        }
    }

    /** Throws, to be retried, only before any callback has run. */
    private void complete(DetachedCallbacks waiting) {
        int status = needsOutcome ? outcome() : STATUS_UNKNOWN;
        run(waiting, status);
        if (marker != null && status == STATUS_COMMITTED) {
            try {
                marker.delete();
            } catch (Exception e) {
                logger.warn("The outcome marker of %s remains in distlock_txn_branch: %s".formatted(call.branch(), e));
            }
        }
    }

    private void run(DetachedCallbacks detached, int status) {
        detached.complete(
                status,
                failure -> logger.error(
                        "Branch %s has committed, but one of its after-commit callbacks failed"
                                .formatted(call.branch()),
                        failure));
    }

    private static boolean onlyGuards(TransactionSynchronization synchronization) {
        return synchronization instanceof IsolationGuard guard && !guard.needsOutcome();
    }

    private int outcome() {
        if (marker != null) {
            return outcomeOf(marker);
        }
        if (reliesOnBranches && rememberingBranches().isEmpty()) {
            call.problems().report(CallProblem.OUTCOME_OF_READ_ONLY_BRANCHES, call.branch());
        }
        for (BranchId branch : rememberingBranches()) {
            BranchStatus status = Waits.join(participants.status(branch));
            if (status == BranchStatus.PREPARED) {
                throw new IllegalStateException("Branch %s is still prepared".formatted(branch));
            }
            if (status != BranchStatus.UNKNOWN) {
                return status == BranchStatus.COMMITTED ? STATUS_COMMITTED : STATUS_ROLLED_BACK;
            }
            call.problems().report(CallProblem.PARTICIPANT_WITHOUT_STATUS, branch);
        }
        return STATUS_UNKNOWN;
    }

    private int outcomeOf(OutcomeMarkers.Marker written) {
        BranchStatus status;
        try {
            status = written.outcome();
        } catch (Exception e) {
            throw new IllegalStateException("Cannot read the outcome marker", e);
        }
        if (status == BranchStatus.UNKNOWN) {
            logger.warn(
                    ("The callbacks of %s get STATUS_UNKNOWN, because the DataSource now connects to another address than the one"
                                    + " where its outcome marker was written. Check the data of this call")
                            .formatted(call.branch()));
            return STATUS_UNKNOWN;
        }
        return status == BranchStatus.COMMITTED ? STATUS_COMMITTED : STATUS_ROLLED_BACK;
    }

    private List<BranchId> rememberingBranches() {
        return call.ownBranches().stream().filter(branch -> !isXa(branch)).toList();
    }

    private boolean isXa(BranchId branch) {
        return xa.isPresent() && xa.get().isXa(branch.participant());
    }

    private RuntimeException doom(RuntimeException cause) {
        call.setRollbackOnly(cause);
        return cause;
    }
}
