package io.distlock.txn.xa;

import io.distlock.diagnostics.BoundedMap;
import io.distlock.txn.BranchId;
import io.distlock.txn.HeuristicOutcome;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import org.jspecify.annotations.Nullable;

/** What this process remembers of branches that a resource has forgotten, or should forget: the last of them. Thread-safe. */
final class HeuristicMemory {

    private static final int MAX = 1000;

    private final Map<BranchId, Boolean> committed = new BoundedMap<>(MAX);
    private final Map<BranchId, Boolean> rolledBack = new BoundedMap<>(MAX);
    private final Map<BranchId, Boolean> givenUp = new BoundedMap<>(MAX);
    private final Map<BranchId, Integer> ended = new BoundedMap<>(MAX);

    /** How a branch ended on its own; null if the code says something else. */
    static @Nullable HeuristicOutcome outcome(int code) {
        return switch (code) {
            case XAException.XA_HEURCOM -> HeuristicOutcome.COMMITTED;
            case XAException.XA_HEURRB -> HeuristicOutcome.ROLLED_BACK;
            case XAException.XA_HEURMIX -> HeuristicOutcome.MIXED;
            case XAException.XA_HEURHAZ -> HeuristicOutcome.HAZARD;
            default -> null;
        };
    }

    /** The resource answered that it cannot commit the branch, and may forget it (X/Open XA, xa_commit, XAER_RMERR). */
    synchronized void gaveUp(BranchId branch) {
        givenUp.put(branch, true);
    }

    synchronized boolean wasGivenUp(BranchId branch) {
        return givenUp.containsKey(branch);
    }

    synchronized void committed(BranchId branch) {
        committed.put(branch, true);
    }

    synchronized boolean wasCommitted(BranchId branch) {
        return committed.containsKey(branch);
    }

    /** Returns the matching branches that this process has committed or rolled back. */
    synchronized List<BranchId> completed(Predicate<BranchId> filter) {
        return Stream.concat(committed.keySet().stream(), rolledBack.keySet().stream())
                .filter(filter)
                .toList();
    }

    synchronized void rolledBack(BranchId branch) {
        rolledBack.put(branch, true);
    }

    synchronized boolean wasRolledBack(BranchId branch) {
        return rolledBack.containsKey(branch);
    }

    /** The branch ended on its own; the log will keep that, and the resource may forget it then. */
    synchronized void ended(BranchId branch, int code) {
        if (outcome(code) != null) {
            ended.put(branch, code);
        }
    }

    /** Whether the branch was one of these, until now. */
    synchronized boolean takeEnded(BranchId branch) {
        return ended.remove(branch) != null;
    }
}
