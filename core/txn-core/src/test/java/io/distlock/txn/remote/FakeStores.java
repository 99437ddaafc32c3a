package io.distlock.txn.remote;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.engine.ReplicaException;
import io.distlock.txn.engine.SimpleBranchCalls;
import io.distlock.txn.spi.BranchMissingException;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.BranchesBelow;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.spi.Vote;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** The databases of one instance, which respond at once. Like XA databases, they list only prepared branches. */
final class FakeStores implements SimpleBranchCalls {

    final Set<String> names = new TreeSet<>(Set.of("stock", "archive"));
    final Set<String> replicas = new HashSet<>();
    final Set<String> unavailable = new HashSet<>();
    final Map<BranchId, BranchStatus> branches = new LinkedHashMap<>();
    final Map<BranchId, RuntimeException> failures = new HashMap<>();

    /** Listed only if no prepared branch is. */
    final Set<BranchId> forced = new HashSet<>();

    /** The rows of participants that this instance lacks. */
    final Map<BranchId, BranchStatus> otherRows = new HashMap<>();

    String server = "7";
    boolean remembersEnded;
    int reads;

    @Override
    public Set<String> participants() {
        return names;
    }

    @Override
    public Optional<String> storeIdentity(String participant) {
        return Optional.of(participant + "@" + server);
    }

    @Override
    public CompletionStage<BranchesBelow> below(String participant, TransactionId transaction, String number) {
        reads++;
        if (unavailable.contains(participant)) {
            return failedFuture(new IllegalStateException("unavailable"));
        }
        if (replicas.contains(participant)) {
            return failedFuture(
                    new ReplicaException("replica", participant + "@" + server + ReplicaException.IDENTITY_SUFFIX));
        }
        Predicate<BranchId> wanted = branch -> branch.participant().equals(participant) && branch.isBelow(number);
        List<BranchId> listed = branches.keySet().stream()
                .filter(wanted.and(branch -> remembersEnded || branches.get(branch) == BranchStatus.PREPARED))
                .toList();
        return completedFuture(new BranchesBelow(
                listed.isEmpty() ? forced.stream().filter(wanted).toList() : listed, remembersEnded, otherRows));
    }

    @Override
    public CompletionStage<Void> commit(BranchId branch) {
        return end(branch, BranchStatus.COMMITTED);
    }

    @Override
    public CompletionStage<Void> rollback(BranchId branch) {
        return end(branch, BranchStatus.ROLLED_BACK);
    }

    @Override
    public CompletionStage<BranchStatus> status(BranchId branch) {
        return completedFuture(branches.getOrDefault(branch, BranchStatus.UNKNOWN));
    }

    @Override
    public boolean isOnePhase(String participant) {
        return false;
    }

    @Override
    public CompletionStage<Vote> prepare(BranchId branch) {
        throw new AssertionError("No command prepares");
    }

    @Override
    public CompletionStage<Boolean> commitOnePhase(BranchId branch) {
        throw new AssertionError("No command commits in one phase");
    }

    @Override
    public CompletionStage<List<InDoubtBranch>> inDoubt(String participant, int limit) {
        throw new AssertionError("No command lists all branches");
    }

    private CompletionStage<Void> end(BranchId branch, BranchStatus status) {
        if (failures.containsKey(branch)) {
            return failedFuture(failures.get(branch));
        }
        return branches.replace(branch, status) == null ? failedFuture(missing()) : completedFuture(null);
    }

    static BranchMissingException missing() {
        return new BranchMissingException("missing", new IllegalStateException());
    }
}
