package io.distlock.txn.autoconfigure.endpoint;

import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.autoconfigure.OutsideText;
import io.distlock.txn.autoconfigure.RunningEngine;
import io.distlock.txn.messaging.PendingMessages;
import io.distlock.txn.spi.Decision;
import io.distlock.txn.spi.DecisionRecord;
import io.distlock.txn.spi.ManualSettlement;
import io.distlock.txn.spi.Resolution;
import io.distlock.txn.spi.TransactionParticipant;
import java.time.InstantSource;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Resolves transactions as an operator orders. Everything goes through the register of the log, so no decision is ever contradicted.
 * Thread-safe.
 */
record ForcedResolutions(InstantSource clock) {

    /** An ABORT that is read proves nothing about branches that have ended: a COMMIT may have been obeyed and forgotten. */
    static final String NO_PROOF =
            "Branches that are still prepared roll back. The outcome of branches that completed earlier is unknown: a committed"
                    + " transaction whose record was removed gives the same result";

    static final String UNKNOWN = "unknown";

    private static final int WRITER_LENGTH_MAX = 256;

    /**
     * What became of an order.
     *
     * @param isDone whether it was possible
     */
    record Result(String result, @Nullable String note, boolean isDone) {}

    Result abort(DecidingLog log, TransactionId id, String user) {
        RunningEngine engine = log.engine();
        Resolution resolution = log.remote().isPresent()
                ? log.abort(abortBy(user, id))
                : LogAnswers.await(engine.name(), engine.resolver().abort(id, writer(user)));
        if (resolution instanceof Resolution.Recorded recorded) {
            if (recorded.record().decision() == Decision.COMMIT) {
                return new Result("commit-stands", "The decision is COMMIT and cannot be changed.", false);
            }
            return new Result("abort-recorded", NO_PROOF, true);
        }
        return new Result("retired", NO_PROOF + ". Recovery of its coordinator is complete.", true);
    }

    Result commit(DecidingLog log, TransactionId id) {
        RunningEngine engine = log.engine();
        Optional<DecisionRecord> found = log.remote().isPresent()
                ? log.read(id)
                : LogAnswers.await(engine.name(), engine.resolver().commit(id));
        if (found.isEmpty()) {
            return new Result("no-commit-recorded", "Only the coordinator may decide to commit.", false);
        }
        if (found.get().decision() == Decision.ABORT) {
            return new Result("abort-stands", "The decision is ABORT and cannot be changed.", false);
        }
        Optional<DecisionRecord> remaining = log.read(id);
        if (remaining.filter(DecisionRecord::isUnconfirmed).isPresent()) {
            return new Result(
                    "commit-pending",
                    "No instance has confirmed every branch. The decision is kept until it expires, and needs no action.",
                    true);
        }
        return remaining.isEmpty()
                ? new Result("committed", null, true)
                : new Result(
                        "commit-pending",
                        "Some branches have not acknowledged yet; recovery keeps retrying. Settle a TCC branch that can never succeed.",
                        true);
    }

    /** Ends one branch without calling it, provided that the log has the outcome that the operator expects. */
    Result settle(DecidingLog log, BranchId branch, Decision expected, String user, String reason) {
        Optional<ManualSettlement> settlement = settlementOf(log.engine(), branch.participant());
        if (settlement.isEmpty()) {
            return unsupported(branch);
        }
        try {
            // A mistyped branch must not abort the transaction.
            if (!settlement.get().isOpen(branch)) {
                return notOpen();
            }
            Optional<Decision> decision = decide(log, branch, expected, user);
            if (decision.isEmpty()) {
                return new Result("no-commit-recorded", "Only the coordinator may decide to commit.", false);
            }
            if (decision.get() != expected) {
                return new Result(
                        EnumNames.of(decision.get()) + "-stands",
                        "The decision for this branch is %s and cannot be changed.".formatted(decision.get()),
                        false);
            }
            return settlement.get().settle(branch, expected, writer(user) + ": " + reason)
                    ? new Result(
                            "settled",
                            "Confirm and cancel are no longer called for this branch. The next retry acknowledges it.",
                            true)
                    : notOpen();
        } catch (Exception e) {
            return mayBeSettled(e);
        }
    }

    /** Discards messages that have committed; empty for any other branch. The log is not asked, because it has forgotten the decision. */
    Optional<Result> discardMessages(
            RunningEngine engine, BranchId branch, Decision expected, String user, String reason) {
        if (!(settlementOf(engine, branch.participant()).orElse(null) instanceof PendingMessages messages)) {
            return Optional.empty();
        }
        try {
            if (messages.pendingOf(branch.transaction()).stream()
                    .noneMatch(pending -> pending.branch().equals(branch))) {
                return Optional.empty();
            }
            if (expected != Decision.COMMIT) {
                return Optional.of(new Result(
                        "commit-stands", "The decision for this branch is COMMIT and cannot be changed.", false));
            }
            return Optional.of(
                    messages.settle(branch, expected, writer(user) + ": " + reason)
                            ? new Result(
                                    "settled",
                                    "Its messages are no longer retried. An attempt that is running may still deliver them.",
                                    true)
                            : notOpen());
        } catch (Exception e) {
            return Optional.of(mayBeSettled(e));
        }
    }

    private static Result mayBeSettled(Exception e) {
        if (e instanceof InterruptedException) {
            Thread.currentThread().interrupt();
        }
        return new Result(UNKNOWN, "The branch may have been settled; retry the request. " + OutsideText.of(e), false);
    }

    static Optional<ManualSettlement> settlementOf(RunningEngine engine, String participant) {
        return engine.participants().stream()
                .filter(candidate -> candidate.name().equals(participant))
                .findFirst()
                .flatMap(TransactionParticipant::manualSettlement);
    }

    /** A rollback is not logged, so only recording ABORT rules out a later COMMIT. It binds the branch if that is still open afterwards. */
    private Optional<Decision> decide(DecidingLog log, BranchId branch, Decision expected, String user) {
        return expected == Decision.COMMIT
                ? log.read(branch.transaction()).map(record -> record.decisionFor(branch))
                : Optional.of(log.abort(abortBy(user, branch.transaction())).decisionFor(branch));
    }

    private DecisionRecord abortBy(String user, TransactionId id) {
        return DecisionRecord.abort(id, writer(user), clock.instant());
    }

    private static Result notOpen() {
        return new Result(
                "not-open", "The branch is unknown or has already ended. Its confirm or cancel may have run.", false);
    }

    private static Result unsupported(BranchId branch) {
        String target =
                TransactionView.Branch.of(branch.branch(), branch.participant()).target();
        return target == null
                ? new Result(
                        "not-supported",
                        ("Only TCC branches can be settled, and this service has no TCC participant '%s'. An XA branch completes"
                                        + " when its decision log responds.")
                                .formatted(branch.participant()),
                        false)
                : new Result(
                        "remote-branch",
                        "Settle the branch at service '%s', which lists it under the same transaction id."
                                .formatted(target),
                        false);
    }

    private static String writer(String user) {
        String writer = "operator " + user.replaceAll("\\p{C}", "?");
        return writer.length() > WRITER_LENGTH_MAX ? writer.substring(0, WRITER_LENGTH_MAX) : writer;
    }
}
