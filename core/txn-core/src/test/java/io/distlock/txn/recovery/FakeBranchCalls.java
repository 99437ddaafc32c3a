package io.distlock.txn.recovery;

import io.distlock.txn.BranchId;
import io.distlock.txn.engine.SimpleBranchCalls;
import io.distlock.txn.spi.BranchMissingException;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.spi.Vote;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import javax.transaction.xa.XAException;

/** The participants {@code stock} and {@code billing}, which respond at once. Confined to one thread. */
final class FakeBranchCalls implements SimpleBranchCalls {

    /** Participants whose calls fail. */
    final Set<String> unavailable = new HashSet<>();

    final Set<String> participants = new LinkedHashSet<>(List.of("stock", "billing"));

    /** Every branch that was sent a rollback, even if it was not prepared. */
    final List<BranchId> rollbacks = new ArrayList<>();

    /** Runs once, after the next listing is read and before it is returned. */
    Runnable afterListing = () -> {};

    private final Map<BranchId, InDoubtBranch> prepared = new LinkedHashMap<>();
    private final Map<BranchId, BranchStatus> completed = new HashMap<>();

    void add(InDoubtBranch doubt) {
        prepared.put(doubt.branch(), doubt);
    }

    /** Removes a prepared branch without a trace of its outcome. */
    void lose(BranchId branch) {
        prepared.remove(branch);
    }

    BranchStatus statusOf(BranchId branch) {
        return prepared.containsKey(branch)
                ? BranchStatus.PREPARED
                : completed.getOrDefault(branch, BranchStatus.UNKNOWN);
    }

    @Override
    public Set<String> participants() {
        return participants;
    }

    @Override
    public boolean isOnePhase(String participant) {
        return false;
    }

    @Override
    public CompletionStage<Vote> prepare(BranchId branch) {
        throw new AssertionError("Recovery must not prepare");
    }

    @Override
    public CompletionStage<Boolean> commitOnePhase(BranchId branch) {
        throw new AssertionError("Recovery must not commit in one phase");
    }

    @Override
    public CompletionStage<Void> commit(BranchId branch) {
        return complete(branch, BranchStatus.COMMITTED);
    }

    @Override
    public CompletionStage<Void> rollback(BranchId branch) {
        rollbacks.add(branch);
        return complete(branch, BranchStatus.ROLLED_BACK);
    }

    @Override
    public CompletionStage<BranchStatus> status(BranchId branch) {
        return connect(branch.participant()).thenApply(connected -> statusOf(branch));
    }

    @Override
    public CompletionStage<List<InDoubtBranch>> inDoubt(String participant, int limit) {
        return connect(participant).thenApply(connected -> {
            List<InDoubtBranch> listed = prepared.values().stream()
                    .filter(doubt -> doubt.branch().participant().equals(participant))
                    .limit(limit)
                    .toList();
            afterListing.run();
            afterListing = () -> {};
            return listed;
        });
    }

    /** As in XA, a repeated command finds no branch. */
    private CompletionStage<Void> complete(BranchId branch, BranchStatus outcome) {
        return connect(branch.participant()).thenRun(() -> {
            if (prepared.remove(branch) == null) {
                throw new BranchMissingException("No branch " + branch, new XAException(XAException.XAER_NOTA));
            }
            completed.put(branch, outcome);
        });
    }

    private CompletionStage<Void> connect(String participant) {
        return unavailable.contains(participant)
                ? CompletableFuture.failedFuture(new IOException("Connection refused"))
                : CompletableFuture.completedFuture(null);
    }
}
