package io.distlock.txn.engine;

import io.distlock.simulation.VirtualProcess;
import io.distlock.txn.BranchId;
import io.distlock.txn.DistributedTransactionException;
import io.distlock.txn.TransactionId;
import io.distlock.txn.remote.RemoteParticipant;
import io.distlock.txn.remote.VoteCounts;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.BranchesBelow;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.spi.Vote;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;

/** Calls of an instance: to the databases that it sees, and through the production participants to other services. */
final class ServiceCalls implements SimpleBranchCalls {

    private static final Duration TIMEOUT = Duration.ofMillis(300);

    private final RemoteWorld remote;
    private final VirtualProcess client;
    private final Map<String, DataSourceView> databases = new TreeMap<>();
    private final Set<String> unseen = new TreeSet<>();
    private final RemoteOrders orders;
    private final WitnessWaits waits;
    private final Set<String> participants = new TreeSet<>();

    /** @param claimed the databases that the instance reports as its own; more than it sees only as a deliberate bug */
    ServiceCalls(
            RemoteWorld remote,
            VirtualProcess client,
            List<SimulatedParticipant> seen,
            List<SimulatedParticipant> claimed) {
        this.remote = remote;
        this.client = client;
        this.orders = new RemoteOrders(remote.world(), client, remote.services());
        this.waits = new WitnessWaits(remote);
        seen.forEach(database -> databases.put(database.name, new DataSourceView(remote, client, database)));
        claimed.forEach(database -> participants.add(database.name));
        participants.stream().filter(name -> !databases.containsKey(name)).forEach(unseen::add);
        remote.services().keySet().forEach(service -> participants.add(RemoteParticipant.nameOf(service)));
    }

    /** Shares everything but the {@link WitnessWaits}, because the responses to recovery do not count for a coordinator. */
    ServiceCalls(ServiceCalls ofCoordinator) {
        this.remote = ofCoordinator.remote;
        this.client = ofCoordinator.client;
        this.orders = ofCoordinator.orders;
        this.waits = new WitnessWaits(remote);
        databases.putAll(ofCoordinator.databases);
        unseen.addAll(ofCoordinator.unseen);
        participants.addAll(ofCoordinator.participants);
    }

    @Override
    public Set<String> participants() {
        return participants;
    }

    @Override
    public boolean isOnePhase(String participant) {
        return false;
    }

    /** Returns the counts that its commands carry. */
    VoteCounts counts() {
        return orders.counts();
    }

    WitnessWaits waits() {
        return waits;
    }

    String anyDatabase(RandomGenerator dice) {
        List<String> names = databases.keySet().stream()
                .filter(name -> !view(name).database().isReplica())
                .toList();
        return names.get(names.size() == 1 ? 0 : dice.nextInt(names.size()));
    }

    /** Work that is its own vote. */
    CompletionStage<Boolean> attempt(BranchId branch) {
        return send(branch.participant(), "try", view -> view.attempt(branch))
                .thenApply(voted -> noted(branch, voted, voted));
    }

    @Override
    public CompletionStage<Vote> prepare(BranchId branch) {
        if (!isLocal(branch.participant())) {
            return orders.send(serviceOf(branch.participant()), participant -> participant.prepare(branch));
        }
        CompletionStage<Vote> vote = send(branch.participant(), "prepare", view -> view.prepare(branch))
                .thenApply(given -> noted(branch, given == Vote.PREPARED, given));
        return remote.bug() == RemoteBug.ANSWERED_BEFORE_PREPARED
                ? CompletableFuture.completedFuture(Vote.PREPARED)
                : vote;
    }

    @Override
    public CompletionStage<Boolean> commitOnePhase(BranchId branch) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Void> commit(BranchId branch) {
        if (!isLocal(branch.participant())) {
            waits.sendingCommit(branch);
            return remote.bug() == RemoteBug.NESTED_NOT_TOLD && RemoteHistory.isOnTheWay(branch.branch())
                    ? CompletableFuture.completedFuture(null)
                    : orders.send(serviceOf(branch.participant()), participant -> {
                        commit(participant, branch);
                        return null;
                    });
        }
        CompletionStage<Void> told = send(branch.participant(), "commit", view -> {
            view.commit(branch);
            return null;
        });
        return remote.bug() == RemoteBug.ACKNOWLEDGED_BEFORE_BELOW ? CompletableFuture.completedFuture(null) : told;
    }

    @Override
    public CompletionStage<Void> rollback(BranchId branch) {
        boolean isEarly = !isLocal(branch.participant())
                && StackWalker.getInstance()
                        .walk(frames ->
                                frames.anyMatch(frame -> frame.getMethodName().equals("sendEarly")));
        return isLocal(branch.participant())
                ? send(branch.participant(), "rollback", view -> {
                    view.rollback(branch);
                    return null;
                })
                : orders.send(serviceOf(branch.participant()), participant -> {
                    participant.rollback(branch);
                    if (isEarly) {
                        remote.world().simulation().sometimes("rolled back during a pause");
                    }
                    return null;
                });
    }

    @Override
    public CompletionStage<BranchStatus> status(BranchId branch) {
        return isLocal(branch.participant())
                ? send(branch.participant(), "status", view -> view.status(branch))
                : orders.send(serviceOf(branch.participant()), participant -> participant.status(branch));
    }

    @Override
    public CompletionStage<Boolean> hasCommitted(BranchId branch) {
        return send(branch.participant(), "status", view -> view.hasCommitted(branch));
    }

    @Override
    public CompletionStage<List<InDoubtBranch>> inDoubt(String participant, int limit) {
        if (unseen.contains(participant)) {
            return CompletableFuture.completedFuture(List.of());
        }
        return isLocal(participant)
                ? send(participant, "in doubt", view -> view.inDoubt(limit))
                : orders.send(serviceOf(participant), other -> other.inDoubt(limit));
    }

    @Override
    public CompletionStage<BranchesBelow> below(String participant, TransactionId transaction, String branch) {
        if (unseen.contains(participant)) {
            return CompletableFuture.completedFuture(new BranchesBelow(List.of(), false));
        }
        return isLocal(participant)
                ? send(participant, "below", view -> view.below(transaction, branch))
                : orders.send(serviceOf(participant), other -> other.below(transaction, branch));
    }

    @Override
    public Object branchStore(String participant) {
        return isLocal(participant) || unseen.contains(participant)
                ? participant
                : new ServiceStore(serviceOf(participant));
    }

    @Override
    public Optional<String> storeIdentity(String participant) {
        if (remote.bug() == RemoteBug.VOTE_NAMES_NOTHING) {
            return Optional.empty();
        }
        return isLocal(participant) ? view(participant).identity() : Optional.of(participant);
    }

    private void commit(RemoteParticipant participant, BranchId branch) throws Exception {
        try {
            participant.commit(branch);
        } catch (UnfinishedException e) {
            waits.unfinished(branch);
            throw remote.bug() == RemoteBug.UNFINISHED_IS_UNCONFIRMED ? new UnconfirmedException(branch, e) : e;
        } catch (UnconfirmedException e) {
            waits.unconfirmed(branch);
            if (remote.bug() == RemoteBug.UNCONFIRMED_IS_NOT_COUNTED) {
                throw new IllegalStateException(e);
            }
            if (remote.bug() != RemoteBug.UNCONFIRMED_IS_ACKNOWLEDGED) {
                throw e;
            }
        }
    }

    private boolean isLocal(String participant) {
        return databases.containsKey(participant);
    }

    private static String serviceOf(String participant) {
        return participant.substring(RemoteParticipant.nameOf("x").length() - 1);
    }

    private <T> T noted(BranchId branch, boolean isPrepared, T vote) {
        if (isPrepared) {
            view(branch.participant()).prepared(branch);
        }
        return vote;
    }

    private DataSourceView view(String name) {
        return Objects.requireNonNull(databases.get(name));
    }

    private <T> CompletionStage<T> send(String name, String label, Work<T> work) {
        DataSourceView view = view(name);
        return NetworkedDecisionLog.Calls.withTimeout(
                        client,
                        TIMEOUT,
                        remote.world()
                                .network()
                                .call(client, view.database().process, label, () -> Reply.of(view, work)))
                .thenCompose(Reply::stage);
    }

    private interface Work<T> {

        T apply(DataSourceView view) throws Exception;
    }

    /** Carries an error back to the instance, because the network takes an exception for a failure of the simulation. */
    private record Reply<T>(CompletionStage<T> stage, String text) {

        static <T> Reply<T> of(DataSourceView view, Work<T> work) {
            try {
                T result = work.apply(view);
                return new Reply<>(CompletableFuture.completedFuture(result), String.valueOf(result));
            } catch (Exception e) {
                if (e instanceof RuntimeException unexpected && !(e instanceof DistributedTransactionException)) {
                    throw unexpected;
                }
                return new Reply<>(CompletableFuture.failedFuture(e), e.toString());
            }
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
