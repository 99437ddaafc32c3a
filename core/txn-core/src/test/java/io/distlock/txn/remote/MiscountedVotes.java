package io.distlock.txn.remote;

import io.distlock.txn.BranchId;
import io.distlock.txn.Transaction;
import io.distlock.txn.engine.AdoptingTransaction;
import io.distlock.txn.engine.VotedBranch;
import io.distlock.txn.spi.Vote;
import java.util.List;
import java.util.regex.Pattern;

/** Falsifies the counts that an initiator remembers, as a deliberate bug for simulations. */
public final class MiscountedVotes {

    private static final Pattern PREPARED = Pattern.compile("[=+]([0-9.]+)@([A-Za-z0-9._-]+)=P");

    private MiscountedVotes() {}

    /** Records a count of one for each prepared vote in a response. */
    public static void countOne(VoteCounts counts, Transaction transaction, List<String> response) {
        counts.add(
                (AdoptingTransaction) transaction,
                response.stream()
                        .flatMap(header -> PREPARED.matcher(header).results())
                        .map(vote ->
                                new BranchId(transaction.id(), vote.group(1), RemoteParticipant.nameOf(vote.group(2))))
                        .map(branch -> new VotedBranch(branch, Vote.PREPARED, 1))
                        .toList());
    }
}
