package io.distlock.txn.remote;

import io.distlock.diagnostics.BoundedMap;
import io.distlock.txn.BranchId;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Decides whether this instance may acknowledge COMMIT for a vote, after which the initiator can delete the decision (see
 * {@link io.distlock.txn.engine.Confirmations}).
 *
 * <p>A branch has a witness if its participant has confirmed the commit to this process, or its row shows it. The vote is acknowledged once
 * it has as many witnesses as branches. The voter knows their number, and other instances learn it from the command. One witness cannot
 * vouch for the rest of its store, because two connections of a pool can lead to different servers. Absence, a matching fingerprint, having
 * voted and having waited prove nothing.
 *
 * <p>Thread-safe: guarded by itself.
 */
final class CommitWitnesses {

    /** A forgotten witness only makes the initiator keep a decision. */
    private static final int VOTES_MAX = 10_000;

    private final Map<String, Witnessed> votes = new BoundedMap<>(VOTES_MAX);

    /** Records how many branches the command's vote covers. */
    synchronized void expect(BranchCommand commit, int count) {
        of(commit).count = count;
    }

    synchronized void add(BranchCommand commit, BranchId committed) {
        of(commit).branches.add(committed.branch());
    }

    /** Whether every branch of the vote has a witness. */
    synchronized boolean areComplete(BranchCommand commit) {
        Witnessed vote = of(commit);
        return vote.count > 0 && vote.branches.size() >= vote.count;
    }

    /** Whether a vote has a witness, but an unknown number of branches. */
    synchronized boolean areUncounted(BranchCommand commit) {
        Witnessed vote = of(commit);
        return vote.count == 0 && !vote.branches.isEmpty();
    }

    private Witnessed of(BranchCommand commit) {
        return votes.computeIfAbsent(commit.vote(), key -> new Witnessed());
    }

    private static final class Witnessed {

        final Set<String> branches = new HashSet<>(2);

        /** Zero while it is unknown. */
        int count;
    }
}
