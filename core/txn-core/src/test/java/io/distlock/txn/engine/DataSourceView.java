package io.distlock.txn.engine;

import io.distlock.simulation.Simulation;
import io.distlock.simulation.VirtualProcess;
import io.distlock.txn.DistributedTransactionException;
import io.distlock.txn.spi.BranchesBelow;
import io.distlock.txn.spi.InDoubtBranch;
import java.util.List;
import java.util.function.Supplier;

/**
 * A database as one life of an instance reaches it, which can be through a replica. Follows {@code ReplicaRule}, which blocks and therefore
 * cannot run in a simulation. Confined to one thread.
 */
final class DataSourceView {

    private final Simulation simulation;
    private final RemoteBug bug;
    private final VirtualProcess client;
    private final SimulatedParticipant database;
    private boolean ledToReplica;
    private boolean hasPrepared;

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
        return ledToReplica && !hasPrepared ? replicaIdentity() : database.name;
    }

    void prepared() {
        hasPrepared = true;
    }

    void requirePrimary() {
        if (database.leadsToReplica(client)) {
            throw replicaFailure();
        }
    }

    BranchesBelow below(Supplier<BranchesBelow> onPrimary) {
        if (!listsFromReplica()) {
            return onPrimary.get();
        }
        if (bug == RemoteBug.REPLICA_LISTS_NOTHING) {
            return new BranchesBelow(List.of(), false);
        }
        throw new ReplicaException("Leads to a replica", replicaIdentity());
    }

    List<InDoubtBranch> inDoubt(int limit) {
        return listsFromReplica() ? List.of() : database.inDoubt(limit);
    }

    private boolean listsFromReplica() {
        ledToReplica = database.leadsToReplica(client);
        if (ledToReplica && hasPrepared && bug != RemoteBug.REPLICA_LISTS_NOTHING) {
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
