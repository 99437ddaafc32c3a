package io.distlock.txn.remote;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.distlock.concurrent.Stages;
import io.distlock.txn.BranchId;
import io.distlock.txn.HeuristicOutcome;
import io.distlock.txn.engine.BranchCalls;
import io.distlock.txn.remote.StoreVisits.Visit;
import io.distlock.txn.spi.BranchMissingException;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.BranchesBelow;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Commits the branches of a vote, and acknowledges only if each has a {@linkplain CommitWitnesses witness}. Thread-safe. */
final class CommitHandler {

    private static final Logger log = LoggerFactory.getLogger(CommitHandler.class);

    private final BranchCalls calls;
    private final IncomingCalls incomingCalls;
    private final StoreVisits visits;
    private final MissingStores missingStores;
    private final CommitWitnesses witnesses = new CommitWitnesses();

    CommitHandler(BranchCalls calls, IncomingCalls incomingCalls, StoreVisits visits, MissingStores missingStores) {
        this.calls = calls;
        this.incomingCalls = incomingCalls;
        this.visits = visits;
        this.missingStores = missingStores;
    }

    /** The voter commits the branches that it remembers. Other instances, and retries, list them in the stores. */
    CompletionStage<BranchOutcome> commit(BranchCommand command) {
        if (incomingCalls.isWorkingOn(command.transaction(), command.branch())) {
            return completedFuture(BranchOutcome.UNFINISHED);
        }
        List<BranchId> preparedHere = incomingCalls.takeForCommit(command.transaction(), command.branch());
        if (preparedHere.isEmpty()) {
            command.count().ifPresent(count -> witnesses.expect(command, count));
            return commitListed(command);
        }
        witnesses.expect(command, preparedHere.size());
        // Recovery rolls back other deliveries in its next pass.
        return commitEach(command, preparedHere)
                .thenApply(ends ->
                        respond(command, ends, List.of(), () -> Stores.of(calls).toVisit(command.branch(), true)));
    }

    private CompletionStage<BranchOutcome> commitListed(BranchCommand command) {
        String delivery = BranchNumber.withoutStores(command.branch());
        return visits.below(command, BranchNumber.parent(delivery), branches -> {
                    rollBackOtherDeliveries(delivery, branches);
                    return commitEach(command, command.ownAmong(branches));
                })
                .thenCompose(done -> done.found().branches().stream().allMatch(branch -> branch.isBelow(delivery))
                        ? completedFuture(done)
                        : commitHidden(command, done))
                .thenCompose(done ->
                        askForUnlisted(command, done.found()).thenApply(asked -> respondToListing(command, done)));
    }

    /** Only one delivery of a call commits. The others are rolled back now, so that they need not ask the log. */
    private void rollBackOtherDeliveries(String delivery, List<BranchId> found) {
        found.stream().filter(branch -> !branch.isBelow(delivery)).forEach(branch -> calls.rollback(branch)
                .exceptionally(failure -> {
                    log.debug("Branch {} did not receive the rollback command and will query the log", branch, failure);
                    return null;
                }));
    }

    /** Returns how each branch has ended, or empty for one that is missing. */
    private CompletionStage<List<Optional<HeuristicOutcome>>> commitEach(
            BranchCommand command, List<BranchId> branches) {
        return Stages.all(branches, branch -> BranchResults.ended(calls.commit(branch), HeuristicOutcome.COMMITTED)
                .thenApply(end -> {
                    if (end == HeuristicOutcome.COMMITTED) {
                        witnesses.add(command, branch);
                    }
                    return Optional.of(end);
                })
                .exceptionallyCompose(failure -> Stages.cause(failure) instanceof BranchMissingException
                        ? completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(failure)));
    }

    /** An XA database looks for forced outcomes only if it finds no prepared branch, so another delivery can hide them. */
    private CompletionStage<Visit<Optional<HeuristicOutcome>>> commitHidden(
            BranchCommand command, Visit<Optional<HeuristicOutcome>> first) {
        return visits.below(command, command.branch(), branches -> {
                    List<BranchId> hidden = new ArrayList<>(command.ownAmong(branches));
                    hidden.removeAll(first.found().branches());
                    return commitEach(command, hidden);
                })
                .thenApply(second -> StoreVisits.merge(List.of(first, second), first.stores()));
    }

    /** The voter also knows the branches that have ended, which a custom participant need not list. */
    private CompletionStage<?> askForUnlisted(BranchCommand command, BranchesBelow found) {
        List<BranchId> voted = incomingCalls.branchesOfVote(command.transaction(), command.branch());
        if (!voted.isEmpty()) {
            witnesses.expect(command, voted.size());
        }
        return Stages.all(
                voted.stream()
                        .filter(branch -> !found.branches().contains(branch))
                        .toList(),
                branch -> calls.hasCommitted(branch).thenApply(committed -> {
                    if (committed) {
                        witnesses.add(command, branch);
                    }
                    return committed;
                }));
    }

    /** A row is a witness too. If a store that keeps its rows has none, the call worked in another database. */
    private BranchOutcome respondToListing(BranchCommand command, Visit<Optional<HeuristicOutcome>> done) {
        Map<BranchId, BranchStatus> unknown = done.ofUnknownParticipants(command);
        unknown.forEach((branch, row) -> {
            if (row == BranchStatus.COMMITTED) {
                witnesses.add(command, branch);
            }
        });
        boolean lacksRows =
                done.results().isEmpty() && unknown.isEmpty() && done.found().remembersEnded();
        return lacksRows && !visits.visited(done).lackStoreOf(command.branch())
                ? BranchOutcome.UNKNOWN
                : respond(command, done.results(), unknown.values(), () -> visits.visited(done));
    }

    /** The only place that acknowledges the commit of a vote. */
    private BranchOutcome respond(
            BranchCommand command,
            List<Optional<HeuristicOutcome>> results,
            Collection<BranchStatus> unknown,
            Supplier<Stores> visited) {
        List<HeuristicOutcome> ends = results.stream().flatMap(Optional::stream).toList();
        boolean isMissing = ends.size() < results.size();
        BranchOutcome visible =
                ends.isEmpty() && unknown.isEmpty() ? BranchOutcome.COMMITTED : BranchResults.outcome(ends, unknown);
        if (visible != BranchOutcome.COMMITTED) {
            return visible == BranchOutcome.ROLLED_BACK && isMissing ? BranchOutcome.MIXED : visible;
        }
        if (witnesses.areComplete(command)) {
            return BranchOutcome.COMMITTED;
        }
        return lacksStore(command, visited.get()) ? missingStores.respondTo(command) : BranchOutcome.UNCONFIRMED;
    }

    /** Identities can be outdated. An instance that found a branch has the only store of its vote. */
    private boolean lacksStore(BranchCommand command, Stores stores) {
        return BranchNumber.namesSum(command.branch())
                ? visits.lacksStoreOfSum(command, stores)
                : !witnesses.areUncounted(command) && stores.lackStoreOf(command.branch());
    }
}
