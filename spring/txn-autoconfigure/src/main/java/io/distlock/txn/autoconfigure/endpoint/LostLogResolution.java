package io.distlock.txn.autoconfigure.endpoint;

import io.distlock.concurrent.Waits;
import io.distlock.txn.BranchId;
import io.distlock.txn.DecisionLogException;
import io.distlock.txn.autoconfigure.OutsideText;
import io.distlock.txn.autoconfigure.ParticipantSource;
import io.distlock.txn.autoconfigure.RunningEngine;
import io.distlock.txn.autoconfigure.endpoint.ForcedResolutions.Result;
import io.distlock.txn.engine.BranchCalls;
import io.distlock.txn.recovery.MissingDecision;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.Decision;
import io.distlock.txn.xa.XaParticipant;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Completes a prepared branch whose decision log is permanently lost, with an outcome that only the operator vouches for. The outcome is
 * stored, so that a log that returns after all cannot contradict it unnoticed. Thread-safe.
 */
record LostLogResolution(Supplier<Stream<ParticipantSource>> sources, boolean createsTable) {

    private static final String COMPLETED = "Apply the same outcome to the transaction's other branches.";
    private static final String REMEMBERED =
            "If the log returns with another decision, both services report a heuristic outcome.";

    /** @param log empty if no known service owns the transaction's log */
    Result complete(RunningEngine engine, Optional<DecidingLog> log, BranchId branch, Decision outcome) {
        if (log.isPresent() && isAvailable(log.get(), branch)) {
            return new Result(
                    "log-available", "The decision log is not lost. Repeat the request without logLost.", false);
        }
        BranchCalls calls = engine.calls();
        try { // participant calls have a timeout
            if (!calls.participants().contains(branch.participant())
                    || Waits.join(calls.status(branch)) != BranchStatus.PREPARED) {
                return new Result("not-open", "This service has no such prepared branch.", false);
            }
            // First, because a command must never find the branch gone without its outcome.
            String note = COMPLETED + " " + remember(engine, branch, outcome);
            Waits.join(outcome == Decision.COMMIT ? calls.commit(branch) : calls.rollback(branch));
            return new Result("completed-without-log", note, true);
        } catch (CompletionException e) {
            return new Result(
                    ForcedResolutions.UNKNOWN,
                    "The branch may have been completed; retry the request. " + OutsideText.of(e),
                    false);
        }
    }

    /** Stores the outcome of an XA branch, and describes what happens if the log returns. A TCC branch has its own row. */
    private String remember(RunningEngine engine, BranchId branch, Decision outcome) {
        Optional<XaParticipant> resource = sources.get()
                .flatMap(source -> source.participants().stream())
                .filter(participant -> participant.name().equals(branch.participant()))
                .filter(XaParticipant.class::isInstance)
                .map(XaParticipant.class::cast)
                .findFirst();
        if (resource.isPresent()) {
            return store(resource.get(), branch, outcome);
        }
        boolean hasRow =
                ForcedResolutions.settlementOf(engine, branch.participant()).isPresent();
        return hasRow && outcome == Decision.ABORT
                ? REMEMBERED
                : "If the log returns, compare its decision yourself: a contradiction may go unreported.";
    }

    private String store(XaParticipant resource, BranchId branch, Decision outcome) {
        try {
            resource.forcedOutcomes().record(branch, outcome, createsTable);
            return REMEMBERED;
        } catch (Exception e) {
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            return "The outcome was not stored, so a contradicting decision will not be reported. Storing it requires the table"
                    + " distlock_txn_branch in the branch's database: " + OutsideText.of(e);
        }
    }

    private static boolean isAvailable(DecidingLog log, BranchId branch) {
        if (log.engine()
                .recovery()
                .missingDecision(branch.transaction())
                .filter(MissingDecision::ofAnotherCopy)
                .isPresent()) {
            return false; // it responds, but will never decide this transaction
        }
        if (log.remote().isEmpty()) {
            return true; // it has just identified itself
        }
        try {
            log.read(branch.transaction());
            return true;
        } catch (DecisionLogException e) {
            return false;
        }
    }
}
