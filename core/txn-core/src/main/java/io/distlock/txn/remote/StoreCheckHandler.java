package io.distlock.txn.remote;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.distlock.concurrent.Stages;
import io.distlock.txn.engine.BranchCalls;
import io.distlock.txn.engine.StoreCheck;
import io.distlock.txn.spi.BranchStatus;
import java.util.concurrent.CompletionStage;

/**
 * Responds to the COMMIT of a {@link StoreCheck}. Thread-safe.
 *
 * <p>It may acknowledge from absence and a fingerprint, because a check has no work. The decision also lists the delivery, whose vote counts
 * all its branches and needs a witness for each. A check can therefore only delay the deletion. Without a count, it also waits
 * while the call has a prepared branch in its stores.
 */
record StoreCheckHandler(BranchCalls calls, StoreVisits visits, MissingStores missingStores) {

    /** A store check does not identify the delivery that commits. It therefore only waits for that delivery's command, or for recovery. */
    CompletionStage<BranchOutcome> check(BranchCommand command, String call) {
        if (command.count().isPresent() && !visits.lacksStoreOfSum(command, Stores.of(calls))) {
            return completedFuture(BranchOutcome.COMMITTED);
        }
        return visits.below(command, call, branches -> Stages.all(branches, calls::status))
                .thenApply(done -> {
                    boolean prepared = done.results().contains(BranchStatus.PREPARED)
                            || done.found().others().containsValue(BranchStatus.PREPARED);
                    if (prepared) {
                        return BranchOutcome.UNFINISHED;
                    }
                    Stores visited = visits.visited(done);
                    return visits.lacksStoreOfSum(command, visited)
                            ? missingStores.respondTo(command)
                            : BranchOutcome.COMMITTED;
                });
    }
}
