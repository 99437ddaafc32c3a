package io.distlock.txn.engine;

import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks when the transactions of one process complete, which releases their locks: as soon as each branch has ended or has had five
 * {@code unconfirmed} responses since its last {@code unfinished}, and no earlier. Confined to one thread.
 */
final class WitnessWaits {

    private static final int RESPONSES = 5;
    private static final Set<String> ENDED = Set.of("ENDED", "HEURISTIC", "LEFT_ALONE");

    private final RemoteWorld remote;
    private final Map<TransactionId, EngineTransaction> waiting = new HashMap<>();
    private final Map<BranchId, Integer> unconfirmed = new HashMap<>();

    WitnessWaits(RemoteWorld remote) {
        this.remote = remote;
    }

    void watch(EngineTransaction transaction) {
        waiting.put(transaction.id(), transaction);
        var unused = transaction.completion().thenRun(() -> completed(transaction));
    }

    void sendingCommit(BranchId branch) {
        EngineTransaction transaction = waiting.get(branch.transaction());
        if (transaction != null && awaitedBranches(transaction).isEmpty()) {
            fail(transaction.id() + " keeps its locks too long");
        }
    }

    void unconfirmed(BranchId branch) {
        unconfirmed.merge(branch, 1, Integer::sum);
    }

    void unfinished(BranchId branch) {
        unconfirmed.remove(branch);
    }

    private void completed(EngineTransaction transaction) {
        waiting.remove(transaction.id());
        if (transaction.report().state() == TransactionState.ENDED) {
            return;
        }
        List<BranchId> awaited = awaitedBranches(transaction);
        if (!awaited.isEmpty()) {
            fail(transaction.id() + " releases its locks too early for " + awaited);
        }
        List<BranchId> prepared = remote.history().awaitingCommit(transaction.id(), remote.databases());
        if (!prepared.isEmpty() && remote.bug() == RemoteBug.NONE) { // some bugs make any database look like a copy
            fail(transaction.id() + " releases its locks too early for the prepared " + prepared);
        }
    }

    private List<BranchId> awaitedBranches(EngineTransaction transaction) {
        return transaction.report().branches().stream()
                .filter(report -> !ENDED.contains(report.progress()))
                .map(BranchReport::branch)
                .filter(branch -> unconfirmed.getOrDefault(branch, 0) < RESPONSES)
                .toList();
    }

    private void fail(String message) {
        remote.world().simulation().fail(new AssertionError(message));
    }
}
