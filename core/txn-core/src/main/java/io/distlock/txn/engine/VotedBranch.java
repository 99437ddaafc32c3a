package io.distlock.txn.engine;

import io.distlock.txn.BranchId;
import io.distlock.txn.spi.Vote;
import java.util.List;

/** A branch that another service has opened, and its vote. */
public record VotedBranch(BranchId branch, Vote vote) {

    /** Returns how many branches the response to a call adds to the decision, besides the one that the call has reserved and store checks. */
    static int addedBy(List<VotedBranch> votes) {
        long prepared = votes.stream()
                .filter(voted -> voted.vote() == Vote.PREPARED && !StoreCheck.is(voted.branch()))
                .count();
        return (int) Math.max(prepared - 1, 0);
    }
}
