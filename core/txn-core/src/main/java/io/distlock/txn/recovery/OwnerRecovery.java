package io.distlock.txn.recovery;

import io.distlock.txn.TransactionId;
import io.distlock.txn.engine.EngineSetup;
import io.distlock.txn.engine.ProtocolProbe.Point;
import io.distlock.txn.spi.Decision;
import io.distlock.txn.spi.DecisionPage;
import io.distlock.txn.spi.DecisionRecord;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finishes the decisions of one incarnation: all of them if its coordinator is gone, or those that are left over of this process. Two
 * processes may do the same at the same time. Thread-safe; results are in {@link RecoveryFindings}.
 */
record OwnerRecovery(EngineSetup setup, DecisionRecovery decisions) {

    private static final Logger log = LoggerFactory.getLogger(OwnerRecovery.class);
    static final int PAGE = 100;

    /** How many decisions of an incarnation remain after a visit. */
    record Remaining(int kept, int open) {

        Remaining plus(Remaining other) {
            return new Remaining(kept + other.kept, open + other.open);
        }
    }

    /** Fences, finishes and retires an incarnation whose coordinator is gone. Exceptional if the log does not answer. */
    CompletionStage<Remaining> finish(String incarnation, RecoveryFindings findings) {
        reached(Point.RECOVERY_BEGUN, incarnation);
        return setup.log()
                .fence(incarnation)
                .thenRun(() -> reached(Point.RECOVERY_FENCED, incarnation))
                .thenCompose(fenced -> pages(incarnation, Optional.empty(), any -> true, findings))
                .thenCompose(remaining -> {
                    reached(Point.RECOVERY_BEFORE_RETIREMENT, incarnation);
                    return remaining.kept() > 0
                            ? CompletableFuture.completedFuture(remaining)
                            : setup.log().retire(incarnation).thenApply(retired -> remaining);
                });
    }

    /**
     * Sweeps what is left in the own, living incarnation: ABORTs that others wrote, and COMMITs whose collection got lost.
     *
     * @param hasEnded whether the coordinator of this process has nothing to do for a transaction any more
     */
    CompletionStage<Remaining> sweep(String incarnation, Predicate<TransactionId> hasEnded, RecoveryFindings findings) {
        return pages(incarnation, Optional.empty(), hasEnded, findings);
    }

    private CompletionStage<Remaining> pages(
            String incarnation,
            Optional<String> cursor,
            Predicate<TransactionId> concerned,
            RecoveryFindings findings) {
        return setup.log().decisions(incarnation, cursor, PAGE).thenCompose(page -> page(page, concerned, findings)
                .thenCompose(done -> page.next().isPresent()
                        ? pages(incarnation, page.next(), concerned, findings).thenApply(done::plus)
                        : CompletableFuture.completedFuture(done)));
    }

    private CompletionStage<Remaining> page(
            DecisionPage page, Predicate<TransactionId> concerned, RecoveryFindings findings) {
        Map<DecisionRecord, CompletableFuture<DecisionRecovery.Result>> results = new LinkedHashMap<>();
        page.records().stream()
                .filter(decision -> concerned.test(decision.transaction()))
                .forEach(decision -> results.put(
                        decision,
                        decisions
                                .recover(decision, findings)
                                .exceptionally(failure -> {
                                    findings.failed(failure);
                                    return DecisionRecovery.Result.OPEN;
                                })
                                .toCompletableFuture()));
        return CompletableFuture.allOf(results.values().toArray(CompletableFuture<?>[]::new))
                .thenCompose(done -> {
                    List<DecisionRecord> finished = having(DecisionRecovery.Result.FINISHED, results);
                    int kept = having(DecisionRecovery.Result.KEPT, results).size();
                    Remaining remaining = new Remaining(kept, results.size() - finished.size() - kept);
                    finished.stream()
                            .filter(record -> record.decision() == Decision.COMMIT)
                            .forEach(this::tellOf);
                    return finished.isEmpty()
                            ? CompletableFuture.completedFuture(remaining)
                            : setup.log()
                                    .collect(finished.stream()
                                            .map(DecisionRecord::transaction)
                                            .toList())
                                    .thenApply(deleted -> remaining);
                });
    }

    private static List<DecisionRecord> having(
            DecisionRecovery.Result wanted, Map<DecisionRecord, CompletableFuture<DecisionRecovery.Result>> results) {
        return results.entrySet().stream()
                .filter(entry -> entry.getValue().join() == wanted)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Omits the acknowledged decisions of this process, which are deleted all the time. */
    private void tellOf(DecisionRecord finished) {
        if (finished.isUnconfirmed()) {
            log.info(
                    "The unconfirmed COMMIT of transaction {} has expired and is deleted. Its branches were {}",
                    finished.transaction(),
                    finished.branches());
        } else if (!finished.writer().equals(setup.options().writer())) {
            log.info(
                    "All branches of transaction {} have committed, as {} had decided before it stopped",
                    finished.transaction(),
                    finished.writer());
        }
    }

    private void reached(Point point, String incarnation) {
        setup.probe().reached(point, new TransactionId("0".repeat(16), incarnation, 1));
    }
}
