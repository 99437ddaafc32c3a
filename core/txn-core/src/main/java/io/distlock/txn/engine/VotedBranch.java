package io.distlock.txn.engine;

import io.distlock.txn.BranchId;
import io.distlock.txn.spi.Vote;
import java.util.List;

/**
 * A branch that another service has opened, and its vote.
 *
 * @param count how many prepared branches of that service it covers; zero if the vote does not say
 */
public record VotedBranch(BranchId branch, Vote vote, int count) {

    public VotedBranch(BranchId branch, Vote vote) {
        this(branch, vote, 0);
    }

    /** Whether a response says that neither the called service nor any service after it has changed anything. */
    public static boolean areReadOnly(List<VotedBranch> votes) {
        return votes.stream().allMatch(voted -> voted.vote() == Vote.READ_ONLY);
    }

    /**
     * Returns the prepared branches of a service if they cover exactly this many databases, and otherwise none. Any further branch can be a
     * TCC try or a message, and so can a vote without a count.
     */
    static List<BranchId> coveringOnly(List<VotedBranch> votes, String service, int databases) {
        List<VotedBranch> own = votes.stream()
                .filter(voted -> voted.vote() == Vote.PREPARED && RequiredWrites.isWorkOf(service, voted.branch()))
                .toList();
        return own.stream().allMatch(voted -> voted.count() > 0)
                        && own.stream().mapToInt(VotedBranch::count).sum() == databases
                ? own.stream().map(VotedBranch::branch).toList()
                : List.of();
    }

    /** Returns how many branches the response to a call adds to the decision, besides the one that the call has reserved and store checks. */
    static int addedBy(List<VotedBranch> votes) {
        long prepared = votes.stream()
                .filter(voted -> voted.vote() == Vote.PREPARED && !StoreCheck.is(voted.branch()))
                .count();
        return (int) Math.max(prepared - 1, 0);
    }
}
