package io.distlock.txn.remote;

import io.distlock.txn.BranchId;
import io.distlock.txn.engine.AdoptingTransaction;
import io.distlock.txn.engine.SubordinateTransaction;
import io.distlock.txn.engine.VotedBranch;
import io.distlock.txn.spi.Vote;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Passes the branch counts of votes to the commands that commit them. The calls and participants of one process share an instance. Counts
 * are not stored with the decision, so the commands of recovery have none. Thread-safe.
 */
public final class VoteCounts {

    /** The default, because a process has a runtime for each set of keys. Transaction IDs are unique among applications. */
    static final VoteCounts SHARED = new VoteCounts();

    private final Map<BranchId, Integer> counts = new ConcurrentHashMap<>();

    /** Remembers the counts until the transaction has sent its last command. */
    void add(AdoptingTransaction transaction, List<VotedBranch> votes) {
        if (transaction instanceof SubordinateTransaction) {
            return; // it passes them on in its own response
        }
        for (VotedBranch voted : votes) {
            if (voted.vote() == Vote.PREPARED) {
                counts.put(voted.branch(), voted.count());
                transaction.whenFinished(() -> counts.remove(voted.branch()));
            }
        }
    }

    /** Returns zero for a vote without a count, and empty for an unknown vote. */
    Optional<Integer> of(BranchId branch) {
        return Optional.ofNullable(counts.get(branch));
    }
}
