package io.distlock.txn.remote;

import io.distlock.concurrent.Stages;
import io.distlock.txn.HeuristicOutcome;
import io.distlock.txn.engine.BranchCalls;
import io.distlock.txn.remote.StoreVisits.Visit;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/** Rolls back the branches below a call or vote, and dooms its work that is running or arrives late. Thread-safe. */
record RollbackHandler(BranchCalls calls, IncomingCalls incomingCalls, StoreVisits visits, LongSupplier nanoTime) {

    CompletionStage<BranchOutcome> rollback(BranchCommand command) {
        incomingCalls.rollBack(command.transaction(), command.branch(), nanoTime.getAsLong());
        boolean working = incomingCalls.isWorkingOn(command.transaction(), command.branch());
        return visits.below(
                        command,
                        command.branch(),
                        branches -> Stages.all(
                                branches,
                                branch -> BranchResults.ended(calls.rollback(branch), HeuristicOutcome.ROLLED_BACK)))
                .thenApply(done -> working ? BranchOutcome.UNFINISHED : respond(command, done));
    }

    /** The log has no ABORT, so a branch in a store that this instance lacks would keep its locks until its deadline. */
    private BranchOutcome respond(BranchCommand command, Visit<HeuristicOutcome> done) {
        BranchOutcome visible = BranchResults.outcome(
                done.results(), done.ofUnknownParticipants(command).values());
        boolean seesAllStores = incomingCalls.hasVoted(command.transaction(), command.branch())
                || !visits.visited(done).lackStoreOf(command.branch());
        return visible == BranchOutcome.ROLLED_BACK && !seesAllStores ? BranchOutcome.UNFINISHED : visible;
    }
}
