package io.distlock.txn.remote;

import io.distlock.diagnostics.BoundedMap;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.TransactionRolledBackException;
import io.distlock.txn.engine.SubordinateTransaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The calls of other services that this instance works on, and the branches that were rolled back before their calls arrived. Thread-safe:
 * guarded by itself.
 */
final class IncomingCalls {

    /** With more transactions than this, calls whose deadline has passed are forgotten: they can only roll back. */
    static final int SWEPT_FROM = 1_000;

    private static final int ENDED_MAX = 10_000;

    private final ReplayWindow rolledBack;
    private final Map<TransactionId, List<SubordinateTransaction>> working = new HashMap<>();
    private final Map<TransactionId, List<Voted>> voted;

    /** The branches of the latest votes that have ended, by number, for commands that are retried. */
    private final Map<String, List<BranchId>> ended = new BoundedMap<>(ENDED_MAX);

    /**
     * A delivery that has voted.
     *
     * @param handler the name of the call
     * @param numbers those of its votes for work in this service
     * @param deadlineNanos by when its transaction had to be decided
     * @param branches its branches in this service
     * @param prepared those of them that are not taken
     * @param chosen whether COMMIT has arrived for it, which excludes the other deliveries of its call
     */
    private record Voted(
            String delivery,
            String handler,
            Set<String> numbers,
            long deadlineNanos,
            List<BranchId> branches,
            List<BranchId> prepared,
            boolean chosen) {

        List<BranchId> branchesBelow(String number) {
            return branches.stream()
                    .filter(branch -> BranchNumber.isDirectlyBelow(branch.branch(), number))
                    .toList();
        }

        boolean excludes(BranchId branch) {
            return chosen && branch.isBelow(BranchNumber.parent(delivery)) && !branch.isBelow(delivery);
        }
    }

    IncomingCalls(RemoteOptions options) {
        this.voted = new BoundedMap<>(options.rememberedMax());
        this.rolledBack = new ReplayWindow(Freshness.of(options).window(), options.rememberedMax());
    }

    /** False if the branch has been rolled back. */
    synchronized boolean begin(SubordinateTransaction work, String called, long nowNanos) {
        if (rolledBack.contains(key(work.id(), called), nowNanos)) {
            return false;
        }
        if (working.size() >= SWEPT_FROM) {
            working.values().removeIf(all -> all.stream()
                    .allMatch(one -> one.remaining().isZero()));
        }
        working.computeIfAbsent(work.id(), id -> new ArrayList<>()).add(work);
        return true;
    }

    synchronized void end(SubordinateTransaction work) {
        working.computeIfPresent(work.id(), (id, all) -> {
            all.remove(work);
            return all.isEmpty() ? null : all;
        });
    }

    /** The work has ended with a vote. If there are too many the eldest are forgotten, whose branches then wait longer for their decision. */
    synchronized void end(SubordinateTransaction work, long deadlineNanos, List<BranchId> prepared) {
        end(work);

        voted.computeIfAbsent(work.id(), id -> new ArrayList<>(1))
                .add(new Voted(
                        work.branch().branch(),
                        work.options().name(),
                        work.votedNumbers(),
                        deadlineNanos,
                        prepared,
                        prepared,
                        false));
    }

    /** Returns the branches that this instance prepared below a number that commits. Empty the second time, so that a retry asks the participants. */
    synchronized List<BranchId> takeForCommit(TransactionId transaction, String listed) {
        List<Voted> deliveries = voted.getOrDefault(transaction, List.of());
        for (int i = 0; i < deliveries.size(); i++) {
            Voted one = deliveries.get(i);
            if (one.numbers().contains(listed)) {
                List<BranchId> taken = one.prepared().stream()
                        .filter(branch -> BranchNumber.isDirectlyBelow(branch.branch(), listed))
                        .toList();
                List<BranchId> left = one.prepared().stream()
                        .filter(branch -> !taken.contains(branch))
                        .toList();
                deliveries.set(
                        i,
                        new Voted(
                                one.delivery(),
                                one.handler(),
                                one.numbers(),
                                one.deadlineNanos(),
                                one.branches(),
                                left,
                                true));
                return taken;
            }
        }
        return List.of();
    }

    /** Returns all branches of a vote, or none if this instance does not remember casting it. */
    synchronized List<BranchId> branchesOfVote(TransactionId transaction, String listed) {
        return voted.getOrDefault(transaction, List.of()).stream()
                .filter(one -> one.numbers().contains(listed))
                .findFirst()
                .map(one -> one.branchesBelow(listed))
                .orElseGet(() -> ended.getOrDefault(key(transaction, listed), List.of()));
    }

    /** Returns the branches that this instance prepared and for which it has received no COMMIT. Most have ended on other instances. */
    synchronized Set<BranchId> prepared() {
        return voted.values().stream()
                .flatMap(List::stream)
                .flatMap(one -> one.prepared().stream())
                .collect(Collectors.toSet());
    }

    /** Returns the branches of all votes that are remembered in full, by transaction. */
    synchronized Map<TransactionId, List<BranchId>> branchesOfVotes() {
        Map<TransactionId, List<BranchId>> branches = new LinkedHashMap<>();
        voted.forEach((transaction, deliveries) -> branches.put(transaction, branchesOf(deliveries)));
        return branches;
    }

    /** Releases the votes of a transaction whose branches have ended, unless it has prepared further ones. */
    synchronized void release(TransactionId transaction, List<BranchId> branches) {
        List<Voted> deliveries = voted.getOrDefault(transaction, List.of());
        if (branches.equals(branchesOf(deliveries))) {
            voted.remove(transaction);
            deliveries.forEach(one ->
                    one.numbers().forEach(number -> ended.put(key(transaction, number), one.branchesBelow(number))));
        }
    }

    synchronized boolean hasVotes() {
        return !voted.isEmpty();
    }

    /** Whether this instance took the call, and therefore has all its participants. */
    synchronized boolean hasVoted(TransactionId transaction, String listed) {
        return voted.getOrDefault(transaction, List.of()).stream()
                        .anyMatch(one -> one.numbers().contains(listed))
                || ended.containsKey(key(transaction, listed));
    }

    /** Whether a branch belongs to a delivery whose deadline has passed, or whose call has committed with another delivery. */
    synchronized boolean isOverdue(BranchId branch, long nowNanos) {
        return voted.getOrDefault(branch.transaction(), List.of()).stream()
                .anyMatch(one ->
                        one.excludes(branch) || (branch.isBelow(one.delivery()) && nowNanos - one.deadlineNanos() > 0));
    }

    /** Returns the handler that prepared a branch, if this instance remembers its vote. */
    synchronized Optional<String> handlerOf(BranchId branch) {
        return voted.getOrDefault(branch.transaction(), List.of()).stream()
                .filter(one -> one.branches().contains(branch))
                .map(Voted::handler)
                .findFirst();
    }

    /** How many transactions have calls here. */
    synchronized int size() {
        return working.size();
    }

    synchronized boolean isWorkingOn(TransactionId transaction, String branch) {
        return !of(transaction, branch).isEmpty();
    }

    /** From now on work on the branch can only roll back, and no new work begins. */
    synchronized void rollBack(TransactionId transaction, String branch, long nowNanos) {
        // if it is full, a call that comes too late works until it has asked the log
        rolledBack.add(key(transaction, branch), nowNanos);
        of(transaction, branch)
                .forEach(work -> work.setRollbackOnly(new TransactionRolledBackException(
                        "Branch %s received a rollback command while it was working".formatted(work.branch()))));
    }

    private List<SubordinateTransaction> of(TransactionId transaction, String branch) {
        return working.getOrDefault(transaction, List.of()).stream()
                .filter(work -> isAtOrBelow(work.branch(), BranchNumber.withoutStores(branch)))
                .toList();
    }

    private static List<BranchId> branchesOf(List<Voted> deliveries) {
        return deliveries.stream().flatMap(one -> one.branches().stream()).toList();
    }

    private static boolean isAtOrBelow(BranchId work, String branch) {
        return work.branch().equals(branch) || work.isBelow(branch);
    }

    private static String key(TransactionId transaction, String branch) {
        return transaction + "/" + branch;
    }
}
