package io.distlock.txn.remote;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.distlock.concurrent.Stages;
import io.distlock.txn.engine.BranchCalls;
import io.distlock.txn.spi.BranchStatus;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Reports the state of a vote's branches without changing them. Thread-safe. */
record StatusHandler(BranchCalls calls, IncomingCalls incomingCalls, StoreVisits visits) {

    CompletionStage<BranchOutcome> status(BranchCommand command) {
        if (incomingCalls.isWorkingOn(command.transaction(), command.branch())) {
            return completedFuture(BranchOutcome.UNFINISHED);
        }
        return visits.below(
                        command, command.branch(), branches -> Stages.all(command.ownAmong(branches), calls::status))
                .thenApply(done -> combine(
                        done.results(), done.ofUnknownParticipants(command).values()));
    }

    /** COMMITTED only if all branches have committed. */
    private static BranchOutcome combine(List<BranchStatus> known, Collection<BranchStatus> unknown) {
        if (unknown.contains(BranchStatus.PREPARED)) {
            return BranchOutcome.UNFINISHED;
        }
        Set<BranchStatus> seen = EnumSet.noneOf(BranchStatus.class);
        seen.addAll(known);
        seen.addAll(unknown);
        if (seen.contains(BranchStatus.PREPARED)) {
            return BranchOutcome.PREPARED;
        }
        if (seen.equals(EnumSet.of(BranchStatus.COMMITTED))) {
            return BranchOutcome.COMMITTED;
        }
        return seen.equals(EnumSet.of(BranchStatus.ROLLED_BACK)) ? BranchOutcome.ROLLED_BACK : BranchOutcome.UNKNOWN;
    }
}
