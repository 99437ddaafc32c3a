package io.distlock.txn.remote;

import io.distlock.concurrent.Stages;
import io.distlock.txn.HeuristicOutcome;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.HeuristicException;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** Combines the results of calls to branches into a response. */
final class BranchResults {

    private BranchResults() {}

    /** Returns how a branch has ended, which can contradict the command. Fails if it has not ended. */
    static CompletionStage<HeuristicOutcome> ended(CompletionStage<Void> call, HeuristicOutcome requested) {
        return call.handle((done, thrown) -> {
            if (thrown == null) {
                return requested;
            }
            Throwable failure = Stages.cause(thrown);
            if (failure instanceof HeuristicException heuristic) {
                return heuristic.outcome();
            }
            throw new CompletionException(failure);
        });
    }

    /** @param unknown the rows of participants that this instance lacks */
    static BranchOutcome outcome(List<HeuristicOutcome> ends, Collection<BranchStatus> unknown) {
        if (unknown.contains(BranchStatus.PREPARED)) {
            return BranchOutcome.UNFINISHED;
        }
        Set<HeuristicOutcome> seen = EnumSet.noneOf(HeuristicOutcome.class);
        seen.addAll(ends);
        unknown.forEach(status ->
                seen.add(status == BranchStatus.COMMITTED ? HeuristicOutcome.COMMITTED : HeuristicOutcome.ROLLED_BACK));
        if (seen.contains(HeuristicOutcome.HAZARD)) {
            return BranchOutcome.HAZARD;
        }
        if (seen.size() > 1 || seen.contains(HeuristicOutcome.MIXED)) {
            return BranchOutcome.MIXED;
        }
        return seen.contains(HeuristicOutcome.COMMITTED) ? BranchOutcome.COMMITTED : BranchOutcome.ROLLED_BACK;
    }
}
