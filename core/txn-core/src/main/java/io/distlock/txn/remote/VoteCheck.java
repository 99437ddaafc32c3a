package io.distlock.txn.remote;

import io.distlock.txn.BranchId;
import io.distlock.txn.engine.BranchCalls;
import io.distlock.txn.engine.StoreCheck;
import io.distlock.txn.engine.SubordinateTransaction;
import io.distlock.txn.engine.VotedBranch;
import io.distlock.txn.spi.Vote;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rolls a call back if it has prepared a branch in a store that its fingerprint omits. The fingerprint is part of the branch numbers and
 * therefore precedes the work, and only the prepare reveals that a replica has been promoted. An instance that still reaches a replica would
 * acknowledge COMMIT for such a vote without completing the branch. Immutable.
 */
final class VoteCheck {

    private static final Logger log = LoggerFactory.getLogger(VoteCheck.class);

    private final Stores stores;
    private final BranchCalls calls;

    /** @param stores as they were when the call began */
    VoteCheck(Stores stores, BranchCalls calls) {
        this.stores = stores;
        this.calls = calls;
    }

    /** Returns the votes of a finished call, or ROLLBACK in their place. Never exceptional. */
    CompletionStage<List<VotedBranch>> confirm(SubordinateTransaction work, List<VotedBranch> votes) {
        boolean namesStores =
                work.storeCheck().isPresent() || !work.listedBranch().equals(work.branch());
        Optional<BranchId> omitted = work.ownBranches().stream()
                .filter(branch -> stores.omit(branch.participant()))
                .findFirst();
        if (!namesStores || omitted.isEmpty() || votes.get(0).vote() == Vote.ROLLBACK) {
            return CompletableFuture.completedFuture(votes);
        }
        log.warn(
                "Branch {} rolls back, because '{}' was taken for a replica when the call began and now leads to the primary. Retry the"
                        + " transaction",
                work.branch(),
                omitted.get().participant());
        Stream<BranchId> downstream = votes.stream()
                .filter(vote -> vote.vote() == Vote.PREPARED)
                .map(VotedBranch::branch)
                .filter(branch -> !branch.equals(work.listedBranch())
                        && StoreCheck.callOf(branch.branch()).isEmpty()
                        && calls.participants().contains(branch.participant()));
        return CompletableFuture.allOf(Stream.concat(work.ownBranches().stream(), downstream)
                        .map(this::rollBack)
                        .toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> List.of(new VotedBranch(work.branch(), Vote.ROLLBACK)));
    }

    private CompletableFuture<Void> rollBack(BranchId branch) {
        return calls.rollback(branch).toCompletableFuture().exceptionally(failure -> {
            calls.rollbackLater(branch);
            return null;
        });
    }
}
