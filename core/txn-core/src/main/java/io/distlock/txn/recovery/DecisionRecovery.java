package io.distlock.txn.recovery;

import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.engine.Confirmations;
import io.distlock.txn.engine.EngineSetup;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.Decision;
import io.distlock.txn.spi.DecisionRecord;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Completes a recorded decision that no coordinator is working on, and determines whether it stays in the log. Thread-safe. */
final class DecisionRecovery {

    private static final int DRIVEN_MAX = 20_000;

    private final EngineSetup setup;
    private final Duration keepUnconfirmed;
    private final BranchNotifier notifier;

    /** The responses of earlier passes, because a retry may reach another instance than the witness. Guarded by itself. */
    private final Map<TransactionId, Confirmations> driven = new LinkedHashMap<>();

    DecisionRecovery(EngineSetup setup, Duration keepUnconfirmed, BranchNotifier notifier) {
        this.setup = setup;
        this.keepUnconfirmed = keepUnconfirmed;
        this.notifier = notifier;
    }

    enum Result {
        /** The record can be deleted. */
        FINISHED,
        /** The record is unconfirmed, and needs nothing until it expires. */
        KEPT,
        /** The next pass must read the record again. */
        OPEN
    }

    CompletionStage<Result> recover(DecisionRecord decision, RecoveryFindings findings) {
        if (!decision.heuristics().isEmpty() && !decision.isUnconfirmed()) {
            findings.heuristic();
            return CompletableFuture.completedFuture(Result.OPEN);
        }
        if (decision.decision() == Decision.ABORT) {
            return CompletableFuture.completedFuture(Result.FINISHED);
        }
        if (decision.isUnconfirmed()) {
            return expire(decision);
        }
        if (!notifier.knowsAll(decision)) {
            findings.foreignDecision(decision);
            return CompletableFuture.completedFuture(Result.OPEN);
        }
        return commit(decision);
    }

    private CompletionStage<Result> commit(DecisionRecord decision) {
        Confirmations confirmations = confirmationsOf(decision);
        return notifier.drive(decision, confirmations).thenCompose(sent -> {
            if (!confirmations.pending().isEmpty()) {
                return CompletableFuture.completedFuture(Result.OPEN);
            }
            synchronized (driven) {
                driven.remove(decision.transaction());
            }
            // Another process may have the witnesses and be about to delete the record, so the next pass counts it.
            return confirmations.allowDeletion()
                    ? CompletableFuture.completedFuture(Result.FINISHED)
                    : confirmations.keepIn(setup.log()).thenApply(kept -> {
                        confirmations.logKept("");
                        return Result.OPEN;
                    });
        });
    }

    /** A branch that is prepared after all, or whose participant does not respond, postpones the expiry. */
    private CompletionStage<Result> expire(DecisionRecord decision) {
        Duration age = Duration.between(
                decision.heuristics().get(0).noticedAt(),
                setup.runtime().wallClock().instant());
        CompletionStage<Boolean> expires =
                CompletableFuture.completedFuture(age.compareTo(keepUnconfirmed) >= 0 && notifier.knowsAll(decision));
        for (BranchId branch : decision.branches()) {
            expires = expires.thenCompose(soFar -> soFar
                    ? setup.calls().status(branch).thenApply(status -> status != BranchStatus.PREPARED)
                    : CompletableFuture.completedFuture(false));
        }
        return expires.handle((all, failure) -> failure == null && all ? Result.FINISHED : Result.KEPT);
    }

    private Confirmations confirmationsOf(DecisionRecord decision) {
        synchronized (driven) {
            if (driven.size() >= DRIVEN_MAX) {
                driven.remove(driven.keySet().iterator().next());
            }
            return driven.computeIfAbsent(decision.transaction(), id -> new Confirmations(decision, setup.runtime()));
        }
    }
}
