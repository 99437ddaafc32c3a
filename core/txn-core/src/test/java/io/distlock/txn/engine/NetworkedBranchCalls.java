package io.distlock.txn.engine;

import io.distlock.simulation.VirtualProcess;
import io.distlock.simulation.network.SimulatedNetwork;
import io.distlock.txn.BranchId;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.Decision;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.spi.Vote;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** A coordinator's calls to participants in other processes. Confined to one thread. */
final class NetworkedBranchCalls implements SimpleBranchCalls {

    private static final Duration TIMEOUT = Duration.ofMillis(300);

    private final SimulatedNetwork network;
    private final VirtualProcess client;
    private final TreeMap<String, SimulatedParticipant> participants = new TreeMap<>();
    private final Map<String, SimulatedXaCalls> databases = new HashMap<>();
    private final TransactionBug bug;

    NetworkedBranchCalls(
            SimulatedNetwork network,
            VirtualProcess client,
            List<SimulatedParticipant> participants,
            TransactionBug bug) {
        this.network = network;
        this.client = client;
        this.bug = bug;
        participants.forEach(participant -> {
            this.participants.put(participant.name, participant);
            if (participant.isBehindXa()) {
                databases.put(participant.name, new SimulatedXaCalls(network, client, participant, bug));
            }
        });
    }

    @Override
    public Set<String> participants() {
        return Collections.unmodifiableSet(participants.keySet());
    }

    @Override
    public boolean isOnePhase(String participant) {
        return false;
    }

    /** Empty if it is not reached through XA. */
    Optional<SimulatedXaCalls> database(String participant) {
        return Optional.ofNullable(databases.get(participant));
    }

    private Optional<SimulatedXaCalls> database(BranchId branch) {
        return database(branch.participant());
    }

    @Override
    public CompletionStage<Void> obey(BranchId branch, Decision decision) {
        return database(branch)
                .map(calls -> calls.obey(branch, decision))
                .orElseGet(() -> SimpleBranchCalls.super.obey(branch, decision));
    }

    CompletionStage<Boolean> attempt(BranchId branch) {
        return call(branch, "try", participant -> participant.attempt(branch));
    }

    @Override
    public CompletionStage<Vote> prepare(BranchId branch) {
        return database(branch)
                .map(calls -> calls.prepare(branch))
                .orElseGet(() -> call(branch, "prepare", participant -> participant.prepare(branch)));
    }

    @Override
    public CompletionStage<Boolean> commitOnePhase(BranchId branch) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Void> commit(BranchId branch) {
        CompletionStage<Void> told = database(branch)
                .map(calls -> calls.commit(branch))
                .orElseGet(() -> order(branch, "commit", participant -> participant.commit(branch)));
        return bug == TransactionBug.ACKNOWLEDGED_TOO_EARLY ? CompletableFuture.completedFuture(null) : told;
    }

    @Override
    public CompletionStage<Void> rollback(BranchId branch) {
        return database(branch)
                .map(calls -> calls.rollback(branch))
                .orElseGet(() -> order(branch, "rollback", participant -> participant.rollback(branch)));
    }

    @Override
    public CompletionStage<BranchStatus> status(BranchId branch) {
        return database(branch)
                .map(calls -> calls.status(branch))
                .orElseGet(() -> call(branch, "status", participant -> participant.status(branch)));
    }

    @Override
    public CompletionStage<List<InDoubtBranch>> inDoubt(String participant, int limit) {
        return CompletableFuture.completedFuture(List.of());
    }

    private CompletionStage<Void> order(
            BranchId branch, String label, java.util.function.Consumer<SimulatedParticipant> order) {
        return call(branch, label, participant -> {
                    order.accept(participant);
                    return true;
                })
                .thenApply(done -> null);
    }

    private <T> CompletionStage<T> call(BranchId branch, String label, Function<SimulatedParticipant, T> work) {
        SimulatedParticipant participant = participants.get(branch.participant());
        return NetworkedDecisionLog.Calls.withTimeout(
                client, TIMEOUT, network.call(client, participant.process, label, () -> work.apply(participant)));
    }
}
