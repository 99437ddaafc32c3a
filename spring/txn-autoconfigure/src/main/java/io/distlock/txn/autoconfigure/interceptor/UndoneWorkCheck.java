package io.distlock.txn.autoconfigure.interceptor;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.txn.autoconfigure.joined.ThreadEntities;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import io.distlock.txn.engine.AdoptingTransaction;
import io.distlock.txn.engine.RequiredWrites;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.UnexpectedRollbackException;

/**
 * Rejects a retry or fallback that may rely on work which {@link Attempts} has rolled back. Such code can skip what it considers done, or
 * refund what was never charged. Confined to the thread of the call.
 */
final class UndoneWorkCheck {

    private final MethodRuns runs;
    private final Problems problems;

    /** The services and steps that had prepared work. */
    private final Set<String> participants = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);

    private final Set<String> required = new TreeSet<>();

    private Writes undone = Writes.NONE;
    private TransactionUse ofAdvice = TransactionUse.NONE;
    private @Nullable ThreadEntities entities;
    private @Nullable Throwable lastFailure;
    private @Nullable String obstacle;
    private boolean hasRolledBack;
    private boolean isInStandby;

    UndoneWorkCheck(MethodRuns runs, Problems problems) {
        this.runs = runs;
        this.problems = problems;
    }

    /**
     * Throws if the attempt must not run.
     *
     * @param use what advice has added to the transaction so far
     */
    void beforeAttempt(TransactionUse use) {
        if (entities == null) {
            entities = ThreadEntities.capture();
            runs.afterEach(entities::addLoaded);
        }
        if (obstacle != null) {
            rejectRetry(obstacle);
        } else if (isInStandby && ofAdvice.exceeds(use)) {
            rejectRetry("other advice has used the transaction that was rolled back, and has not repeated that");
        } else if (isInStandby && use.writes().since(ofAdvice.writes()).wereAttempted()) {
            rejectRetry("a fallback or other advice has written after the rollback of the earlier attempt");
        }
        obstacle = null;
        runs.rejection().ifPresent(rejection -> {
            throw rejection;
        });
    }

    /** Whether an earlier attempt was undone, and this one has nothing to store. What follows could then refund that work. */
    boolean isStillUndone(ThreadTransaction thread, TransactionUse before) {
        return undone.remain()
                && !Writes.of(thread).since(before.writes()).remain()
                && !ThreadEntities.mayHaveUnflushedChanges();
    }

    /** The names of {@code writesTo} that the failed attempts have added. */
    Set<String> requiredServices() {
        return required;
    }

    /**
     * Called before the rollback.
     *
     * @param isCovered whether {@code @Transactional} rolls the attempt back too, so that the application expects it
     */
    void attemptFailed(ThreadTransaction thread, TransactionUse before, @Nullable Throwable cause, boolean isCovered) {
        Writes now = Writes.of(thread);
        MethodRuns.Run run = runs.takeLast().orElse(new MethodRuns.Run(Writes.NONE, now, true));
        boolean hasFlushed = !run.hasFailed() && now.since(run.atEnd()).statements() > 0;
        boolean hasUnansweredCall = thread.transaction() instanceof AdoptingTransaction adopting
                && adopting.hasSilentBranch()
                && !adopting.hasRefusedConnection();
        // A fallback would commit without the record of @Idempotent, which is written outside the body.
        boolean hasOtherStatements =
                now.since(before.writes()).since(run.writes()).statements() > 0;
        Writes writes = run.writes()
                .plus(hasFlushed ? Writes.UNFLUSHED : Writes.NONE)
                .plus(new Writes(0, 0, 0, now.branches() + (hasUnansweredCall || hasOtherStatements ? 1 : 0)));
        if (writes.remain() && !isCovered) {
            obstacle =
                    "no @Transactional on that method rolls back on the exception, so the retry may rely on the writes of the failed attempt";
        }
        undone = undone.plus(writes);
        participants.addAll(preparedIn(thread));
        RequiredWrites.of(thread.transaction()).ifPresent(names -> required.addAll(names.services()));
        ofAdvice = before;
        lastFailure = cause;
        hasRolledBack = true;
        isInStandby = true;
        runs.afterEach(() -> {});
    }

    /**
     * Called after an attempt that can commit.
     *
     * @param cause an exception that does not roll back
     */
    void attemptKept(ThreadTransaction thread, Writes stored, @Nullable Throwable cause) {
        Writes ofBody = runs.takeLast().map(MethodRuns.Run::writes).orElse(Writes.NONE);
        isInStandby = false;
        if (cause != null && (stored.remain() || ofBody.remain())) {
            obstacle = "the exception of the failed attempt does not roll back, so its writes would be stored twice";
            lastFailure = cause;
        }
        if (!hasRolledBack) {
            return;
        }
        lostChange()
                .ifPresent(entity ->
                        rejectRetry("the rollback has detached %s, whose change is lost. Load it only inside the method"
                                .formatted(entity)));
        Writes writes = ThreadEntities.mayHaveUnflushedChanges() ? stored.plus(Writes.UNFLUSHED) : stored;
        Set<String> missing = new TreeSet<>(participants);
        missing.removeIf(preparedIn(thread)::contains);
        if (undone.changes() > 0 && writes.changes() == 0 && ofBody.statements() == 0) {
            missing.add("its own database");
        }
        if (undone.messages() > 0 && writes.messages() == 0) {
            missing.add("messages");
        }
        if (writes.remain() && !missing.isEmpty()) {
            rejectRetry(
                    ("it has not repeated work that was rolled back: %s. A call that has nothing left to write, as in"
                                    + " get-or-create, counts as skipped")
                            .formatted(String.join(", ", missing)));
        }
    }

    /**
     * Whether what follows the last, failed attempt may commit.
     *
     * @param outcome an exception that does not roll back, or null for a result
     * @param isUnavailable whether no new transaction could begin
     */
    boolean allowsCommit(TransactionUse use, Throwable failure, @Nullable Throwable outcome, boolean isUnavailable) {
        boolean writes = use.writes().wereAttempted();
        if (outcome != null && undone.remain() && runs.rollsBack(failure)) {
            return rejectLoss("advice has replaced the exception that rolled them back with one of noRollbackFor");
        }
        if (writes && isUnavailable) {
            return rejectLoss("no transaction could begin for its fallback");
        }
        if (writes && (undone.remain() || ofAdvice.exceeds(TransactionUse.NONE))) {
            return rejectLoss(
                    "a fallback or other advice has written after earlier work was rolled back, and may refund or continue that work");
        }
        if (!undone.remain() && ofAdvice.writes().remain()) {
            return rejectLoss("the rollback of an attempt without writes has undone those of other advice");
        }
        return !undone.remain()
                && lostChange()
                        .map(entity -> rejectLoss(
                                "its fallback changes %s, which the rollback has detached".formatted(entity)))
                        .orElse(true);
    }

    /** A frozen proxy has no {@link AttemptAdvisor}, so the application's request for a rollback looks like a hidden failure. */
    void rolledBackUnseen() {
        rejectLoss("@Transactional has rolled it back, and its proxy is frozen, so no new transaction can begin");
    }

    private Optional<String> lostChange() {
        return Optional.ofNullable(entities).flatMap(ThreadEntities::lostChange);
    }

    private static Set<String> preparedIn(ThreadTransaction thread) {
        return RequiredWrites.of(thread.transaction())
                .map(RequiredWrites::preparedParticipants)
                .orElse(Set.of());
    }

    private void rejectRetry(String reason) {
        report(TransactionProblem.UNSAFE_RETRY, reason);
    }

    private boolean rejectLoss(String reason) {
        report(TransactionProblem.LOST_WRITE, reason);
        return false;
    }

    private void report(TransactionProblem problem, String reason) {
        if (runs.rejection().isEmpty()) {
            problems.rejectionFor(problem, runs.method(), reason).ifPresent(rejection -> {
                Optional.ofNullable(lastFailure).ifPresent(rejection::addSuppressed);
                runs.reject(new UnexpectedRollbackException(String.valueOf(rejection.getMessage()), rejection));
            });
        }
    }
}
