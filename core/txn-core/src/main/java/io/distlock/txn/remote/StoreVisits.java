package io.distlock.txn.remote;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.distlock.concurrent.Stages;
import io.distlock.txn.BranchId;
import io.distlock.txn.engine.BranchCalls;
import io.distlock.txn.engine.ReplicaException;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.BranchesBelow;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Finds the branches of a command in the stores that it names. Thread-safe. */
record StoreVisits(BranchCalls calls, IncomingCalls incomingCalls) {

    /**
     * What a command has found and done.
     *
     * @param found its {@code others} are the branches that no participant of this instance can end
     * @param stores those that the command names, as they were before it
     * @param replicas by participant, the identities of the stores that led to a replica and were therefore not read
     */
    record Visit<R>(BranchesBelow found, List<R> results, Stores stores, Map<String, String> replicas) {

        /**
         * During a rolling deployment, another instance can have participants that this one lacks. Their branches are directly below the listed
         * branch of a delivery. Deeper branches belong to downstream services that share the table and receive their own commands.
         */
        Map<BranchId, BranchStatus> ofUnknownParticipants(BranchCommand command) {
            return found.others().entrySet().stream()
                    .filter(other -> {
                        String listed = BranchNumber.parent(other.getKey().branch());
                        return listed.equals(command.branch())
                                || (command.kind() == BranchCommand.Kind.ROLLBACK
                                        && BranchNumber.isDirectlyBelow(
                                                BranchNumber.withoutStores(listed), command.branch()));
                    })
                    .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
        }
    }

    /**
     * Reads each store that the command names once, and acts on its branches without waiting for the other stores. Reading the TCC table needs a pooled connection,
     * and all of these may be waiting for the rows of an XA branch that this command ends. The response must not wait for such a store
     * either: it would occupy a thread that the sender needs for the next command. The read then fails, and the sender retries.
     */
    <R> CompletionStage<Visit<R>> below(
            BranchCommand command, String branch, Function<List<BranchId>, CompletionStage<List<R>>> action) {
        Stores stores = Stores.of(calls);
        Stores named =
                stores.toVisit(command.branch(), incomingCalls.hasVoted(command.transaction(), command.branch()));
        Function<String, CompletionStage<BranchesBelow>> read = stores.areSeveral()
                ? participant -> calls.belowUnlessSlow(participant, command.transaction(), branch)
                : participant -> calls.below(participant, command.transaction(), branch);
        return Stages.all(named.all(), store -> read.apply(store.participants().get(0))
                        .<CompletionStage<Visit<R>>>handle((stored, failure) -> {
                            if (failure != null) {
                                return skipReplica(store, named, failure);
                            }
                            BranchesBelow found = withBranchesOf(store.participants(), stored);
                            return action.apply(found.branches())
                                    .thenApply(results -> new Visit<>(found, results, named, Map.of()));
                        })
                        .thenCompose(visit -> visit))
                .thenApply(visits -> merge(visits, named));
    }

    /** Returns the stores of a visit with their present identities, because reading a store can identify it. */
    Stores visited(Visit<?> done) {
        return Stores.of(calls, done.replicas()).among(done.stores());
    }

    /** Identities can be outdated, but the voter has the stores of its own sum. */
    boolean lacksStoreOfSum(BranchCommand command, Stores stores) {
        boolean hasThem = incomingCalls.hasVoted(command.transaction(), command.branch()) && !stores.includeReplica();
        return !hasThem && stores.lackStoreOf(command.branch());
    }

    static <R> Visit<R> merge(List<Visit<R>> visits, Stores stores) {
        List<BranchId> known = new ArrayList<>();
        Map<BranchId, BranchStatus> unknown = new LinkedHashMap<>();
        List<R> results = new ArrayList<>();
        Map<String, String> replicas = new LinkedHashMap<>();
        for (Visit<R> visit : visits) {
            replicas.putAll(visit.replicas());
            known.addAll(visit.found().branches());
            unknown.putAll(visit.found().others());
            results.addAll(visit.results());
        }
        // By number, because an XID abbreviates a long participant name.
        Set<String> numbers = known.stream().map(BranchId::branch).collect(Collectors.toSet());
        unknown.keySet().removeIf(branch -> numbers.contains(branch.branch()));
        boolean remembersEnded = visits.stream().allMatch(visit -> visit.found().remembersEnded());
        return new Visit<>(new BranchesBelow(known, remembersEnded, unknown), results, stores, replicas);
    }

    /** One of several stores can be meant for a replica. It then has none of the branches, and the others provide all witnesses. */
    private static <R> CompletionStage<Visit<R>> skipReplica(Store store, Stores named, Throwable failure) {
        return Stages.cause(failure) instanceof ReplicaException replica && named.areSeveral()
                ? completedFuture(new Visit<>(
                        new BranchesBelow(List.of(), false),
                        List.of(),
                        named,
                        Map.of(store.participants().get(0), replica.storeIdentity())))
                : CompletableFuture.failedFuture(failure);
    }

    private static BranchesBelow withBranchesOf(List<String> participants, BranchesBelow stored) {
        List<BranchId> known = new ArrayList<>(stored.branches());
        stored.others().keySet().stream()
                .filter(other -> participants.contains(other.participant()))
                .forEach(known::add);
        return new BranchesBelow(known, stored.remembersEnded(), stored.others());
    }
}
