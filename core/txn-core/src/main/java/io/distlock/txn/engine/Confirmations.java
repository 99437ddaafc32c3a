package io.distlock.txn.engine;

import io.distlock.txn.BranchId;
import io.distlock.txn.Heuristic;
import io.distlock.txn.spi.DecisionLog;
import io.distlock.txn.spi.DecisionRecord;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.LoggerFactory;

/**
 * Determines whether one COMMIT decision may be deleted, for its coordinator and for recovery.
 *
 * <p>A missing decision means rollback. The decision may therefore be deleted only if <em>every branch has a witness</em>: a process that
 * saw its commit succeed, or a row that proves it. Participants acknowledge only then, and {@code CommitWitnesses} applies the same rule in
 * a called service. A branch that is merely absent is <em>unconfirmed</em>. It has usually committed before a crash, but it can also be
 * prepared on another server, so its decision is kept. Any other failure is retried. {@code Deployment.tla} models these rules.
 *
 * <p>A decision is also deleted when {@code DecisionRecovery} expires an unconfirmed one, when an operator completes it through {@code Resolver},
 * and when a full quorum log drops its oldest unconfirmed one.
 *
 * <p>Thread-safe: guarded by itself.
 */
public final class Confirmations {

    /** How long a service is asked again, because another of its instances may be the witness. */
    public static final Duration WITNESS_WAIT = Duration.ofSeconds(20);

    private final DecisionRecord decision;
    private final EngineRuntime runtime;
    private final Set<BranchId> witnessed = new HashSet<>();
    private final Set<BranchId> unconfirmed = new LinkedHashSet<>();
    private final Map<BranchId, Long> missingSinceNanos = new HashMap<>();

    public Confirmations(DecisionRecord decision, EngineRuntime runtime) {
        this.decision = decision;
        this.runtime = runtime;
    }

    public synchronized void witnessed(BranchId branch) {
        witnessed.add(branch);
    }

    /** Records a commit that found no branch, and returns whether to retry it. */
    public synchronized boolean missing(BranchId branch) {
        long now = runtime.nanoTime().getAsLong();
        long waited = now - missingSinceNanos.computeIfAbsent(branch, first -> now);
        if (branch.participant().startsWith(ParticipantNames.SERVICE_PREFIX) && waited < WITNESS_WAIT.toNanos()) {
            return true;
        }
        unconfirmed.add(branch);
        return false;
    }

    /** Restarts the wait if an instance has work left, which outweighs another instance that finds nothing. */
    public synchronized void failed(BranchId branch, Throwable failure) {
        if (failure instanceof UnfinishedException) {
            missingSinceNanos.remove(branch);
        }
    }

    /** Returns the branches that still need a command. */
    public synchronized List<BranchId> pending() {
        return decision.branches().stream()
                .filter(branch -> !witnessed.contains(branch) && !unconfirmed.contains(branch))
                .toList();
    }

    public synchronized boolean allowDeletion() {
        return witnessed.containsAll(decision.branches());
    }

    /** Logs that the decision is kept, followed by what this process knows about the transaction. */
    public void logKept(String details) {
        LoggerFactory.getLogger("io.distlock.txn.outcomes")
                .info("Transaction {} is unconfirmed, so its decision is kept{}", decision.transaction(), details);
    }

    /** Marks the unconfirmed branches in the log, which ends all retries. Call it only when no command is left to retry. */
    public CompletionStage<Void> keepIn(DecisionLog log) {
        List<BranchId> branches;
        synchronized (this) {
            branches = List.copyOf(unconfirmed);
        }
        CompletionStage<Void> noted = CompletableFuture.allOf();
        for (BranchId branch : branches) {
            Heuristic note = Heuristic.unconfirmed(branch, runtime.wallClock().instant());
            noted = noted.thenCompose(previous -> log.note(note, decision));
        }
        return noted;
    }
}
