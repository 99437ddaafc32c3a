package io.distlock.txn.engine;

import io.distlock.simulation.Simulation;
import io.distlock.simulation.VirtualProcess;
import io.distlock.txn.BranchId;
import io.distlock.txn.DistributedTransactionException;
import io.distlock.txn.TransactionId;
import io.distlock.txn.spi.BranchesBelow;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.spi.Vote;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * A database as one life of an instance reaches it, which can be through a replica. Follows {@code ReplicaRule}, which blocks and therefore
 * cannot run in a simulation. Confined to one thread.
 */
final class DataSourceView {

    private final Simulation simulation;
    private final RemoteBug bug;
    private final VirtualProcess client;
    private final SimulatedParticipant database;
    private final Set<BranchId> pending = new HashSet<>();
    private boolean ledToReplica;

    DataSourceView(RemoteWorld remote, VirtualProcess client, SimulatedParticipant database) {
        this.simulation = remote.world().simulation();
        this.bug = remote.bug();
        this.client = client;
        this.database = database;
        this.ledToReplica = database.leadsToReplica(client); // the probe at startup
    }

    SimulatedParticipant database() {
        return database;
    }

    /** Depends on the last listing, which may precede a promotion. */
    String identity() {
        return ledToReplica ? replicaIdentity() : database.name;
    }

    /** What a demoted server prepares never reaches the new primary. */
    Vote prepare(BranchId branch) {
        if (!database.leadsToReplica(client)) {
            return database.prepare(branch);
        }
        return bug == RemoteBug.DEMOTED_SERVER_VOTES ? Vote.PREPARED : Vote.ROLLBACK;
    }

    void prepared(BranchId branch) {
        pending.add(branch);
        ledToReplica = false;
    }

    void end(BranchId branch, BiConsumer<SimulatedParticipant, BranchId> command) {
        requirePrimary();
        command.accept(database, branch);
        pending.remove(branch);
    }

    void requirePrimary() {
        if (database.leadsToReplica(client)) {
            throw replicaFailure();
        }
    }

    BranchesBelow below(TransactionId transaction, String branch) {
        if (!listsFromReplica(one -> one.transaction().equals(transaction) && one.isBelow(branch))) {
            return database.below(transaction, branch);
        }
        if (bug == RemoteBug.REPLICA_LISTS_NOTHING) {
            return new BranchesBelow(List.of(), false);
        }
        throw new ReplicaException("Leads to a replica", replicaIdentity());
    }

    List<InDoubtBranch> inDoubt(int limit) {
        return listsFromReplica(any -> true) ? List.of() : database.inDoubt(limit);
    }

    private boolean listsFromReplica(Predicate<BranchId> inQuestion) {
        ledToReplica = database.leadsToReplica(client);
        if (!ledToReplica) {
            pending.retainAll(database.inDoubt(Integer.MAX_VALUE).stream()
                    .map(InDoubtBranch::branch)
                    .toList());
        } else if (pending.stream().anyMatch(inQuestion) && bug != RemoteBug.REPLICA_LISTS_NOTHING) {
            simulation.sometimes("listing from a replica failed");
            throw replicaFailure();
        }
        return ledToReplica;
    }

    private StandbyException replicaFailure() {
        return new StandbyException(database.name + " leads to a replica");
    }

    private String replicaIdentity() {
        return database.name + " (replica)";
    }

    /** Unlike a {@link ReplicaException}, it does not let a command skip the store. */
    private static final class StandbyException extends DistributedTransactionException {

        private static final long serialVersionUID = 1L;

        StandbyException(String message) {
            super(message);
        }
    }
}
