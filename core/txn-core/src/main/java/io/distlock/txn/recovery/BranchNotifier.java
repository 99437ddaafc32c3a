package io.distlock.txn.recovery;

import io.distlock.concurrent.Stages;
import io.distlock.diagnostics.Printable;
import io.distlock.txn.BranchId;
import io.distlock.txn.Heuristic;
import io.distlock.txn.HeuristicOutcome;
import io.distlock.txn.engine.Confirmations;
import io.distlock.txn.engine.EngineSetup;
import io.distlock.txn.engine.ProtocolProbe.Point;
import io.distlock.txn.engine.RetryPause;
import io.distlock.txn.engine.WarningLimit;
import io.distlock.txn.spi.BranchMissingException;
import io.distlock.txn.spi.Decision;
import io.distlock.txn.spi.DecisionRecord;
import io.distlock.txn.spi.HeuristicException;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells branches the decision that stands in the log. Branches may hear it several times. Thread-safe. */
final class BranchNotifier {

    private static final Logger log = LoggerFactory.getLogger(BranchNotifier.class);

    private final EngineSetup setup;
    private final FailingBranches failures;
    private final WarningLimit warnings;
    private final BiFunction<Heuristic, DecisionRecord, CompletionStage<Void>> notes;

    BranchNotifier(EngineSetup setup, FailingBranches failures) {
        this(setup, failures, setup.log()::note);
    }

    /** @param notes records a heuristic outcome in the log of its transaction */
    BranchNotifier(
            EngineSetup setup,
            FailingBranches failures,
            BiFunction<Heuristic, DecisionRecord, CompletionStage<Void>> notes) {
        this.notes = notes;
        this.setup = setup;
        this.failures = failures;
        this.warnings = new WarningLimit(setup.runtime().nanoTime());
    }

    /** Whether all branches of the decision can be reached from here. */
    boolean knowsAll(DecisionRecord decision) {
        return decision.branches().stream()
                .allMatch(branch -> setup.calls().participants().contains(branch.participant()));
    }

    /** Sends COMMIT to the pending branches, and records their responses. Never exceptional. */
    CompletionStage<?> drive(DecisionRecord decision, Confirmations confirmations) {
        return Stages.all(confirmations.pending(), branch -> tell(branch, Decision.COMMIT, decision)
                .thenAccept(response -> {
                    if (response.isAcknowledged()) {
                        confirmations.witnessed(branch);
                    } else if (response.isMissing()) {
                        confirmations.missing(branch);
                    } else {
                        response.failure().ifPresent(failure -> confirmations.failed(branch, failure));
                    }
                }));
    }

    /** The result of a command, which is neither acknowledged nor failed if it was deferred. */
    record Response(boolean isAcknowledged, Optional<Throwable> failure) {

        static final Response ACKNOWLEDGED = new Response(true, Optional.empty());
        static final Response DEFERRED = new Response(false, Optional.empty());

        static Response of(Throwable failure) {
            return new Response(false, Optional.of(failure));
        }

        boolean isMissing() {
            return failure.filter(BranchMissingException.class::isInstance).isPresent();
        }
    }

    /** Sends the decision to one branch. Never exceptional. */
    CompletionStage<Response> tell(BranchId branch, Decision decision, DecisionRecord record) {
        if (!failures.admit(branch)) {
            return CompletableFuture.completedFuture(Response.DEFERRED);
        }
        CompletionStage<Void> call = Stages.start(() -> decision == Decision.COMMIT
                ? setup.calls().commit(branch)
                : setup.calls().rollback(branch));
        return call.handle((done, thrown) -> {
                    Throwable failure = thrown == null ? null : Stages.cause(thrown);
                    if (failure == null) {
                        failures.succeeded(branch);
                        setup.probe().reached(Point.RECOVERY_BRANCH_TOLD, branch.transaction());
                        setup.listener().recovered(branch, decision == Decision.COMMIT);
                        return CompletableFuture.completedFuture(Response.ACKNOWLEDGED);
                    }
                    if (failure instanceof HeuristicException heuristic) {
                        return endedOnItsOwn(branch, heuristic, decision, record);
                    }
                    if (failure instanceof BranchMissingException) {
                        failures.succeeded(branch);
                    } else {
                        unanswered(branch, decision, failure);
                    }
                    return CompletableFuture.completedFuture(Response.of(failure));
                })
                .thenCompose(response -> response);
    }

    private void unanswered(BranchId branch, Decision decision, Throwable failure) {
        log.debug("Branch {} did not acknowledge {}; recovery will retry", branch, decision, failure);
        int count = failures.failed(branch, failure);
        if (RetryPause.isWorthAWarning(count)) {
            warnings.warn(
                    log,
                    branch.participant(),
                    ("Branch %s has not acknowledged %s after %d attempts of recovery. Recovery keeps retrying, and the branch may keep"
                                    + " its locks until then: %s")
                            .formatted(branch, decision, count, Printable.of(failure)));
        }
    }

    private CompletableFuture<Response> endedOnItsOwn(
            BranchId branch, HeuristicException failure, Decision decision, DecisionRecord record) {
        if (failure.outcome()
                == (decision == Decision.COMMIT ? HeuristicOutcome.COMMITTED : HeuristicOutcome.ROLLED_BACK)) {
            return CompletableFuture.completedFuture(Response.ACKNOWLEDGED);
        }
        Heuristic heuristic = new Heuristic(
                branch,
                failure.outcome(),
                Optional.ofNullable(failure.getMessage()).orElse(""),
                wallClock());
        log.error(
                "Branch {} completed heuristically ({}): {}; {} was decided",
                branch,
                heuristic.outcome(),
                heuristic.message(),
                decision);
        setup.listener().heuristicFound(heuristic);
        return notes.apply(heuristic, record)
                .handle((done, thrown) -> Response.of(failure))
                .toCompletableFuture();
    }

    private Instant wallClock() {
        return setup.runtime().wallClock().instant();
    }
}
