package io.distlock.txn.xa;

import io.distlock.txn.BranchId;
import io.distlock.txn.engine.ReplicaException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import javax.transaction.xa.XAException;
import javax.transaction.xa.Xid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists the prepared branches of a participant, and fails if the answer comes from a replica.
 *
 * <p>An application can also have a data source that always leads to a replica. Nothing is prepared there, except for reads under JTA on
 * MySQL. As long as this process has prepared nothing on the primary, such a data source therefore does not fail recovery. Thread-safe.
 */
final class ReplicaRule {

    private static final Logger log = LoggerFactory.getLogger(ReplicaRule.class);

    private final XaSessions sessions;
    private final Set<BranchId> preparedOnReplica = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean hasReported = new AtomicBoolean();
    private volatile boolean hasPreparedOnPrimary;

    ReplicaRule(XaSessions sessions) {
        this.sessions = sessions;
    }

    /** Notes a branch that has just been prepared. Blocks if the server was a replica at the last check. */
    void prepared(BranchId branch) throws Exception {
        if (!hasPreparedOnPrimary && sessions.ledToReplica() && isOnReplica(branch)) {
            preparedOnReplica.add(branch);
        } else {
            hasPreparedOnPrimary = true;
        }
    }

    /** Whether a replica may complete the branch. */
    boolean wasPreparedOnReplica(BranchId branch) {
        return preparedOnReplica.contains(branch);
    }

    void ended(BranchId branch) {
        preparedOnReplica.remove(branch);
    }

    /** Returns the name and the database, marked if this is a data source for a replica. */
    String identity() {
        return sessions.ledToReplica() && !hasPreparedOnPrimary ? replicaIdentity() : primaryIdentity();
    }

    /**
     * Lists branches in order to conclude that those in question have ended if they are missing.
     *
     * @throws ReplicaException if the data source may be meant for a replica
     */
    List<Xid> list(Predicate<BranchId> inQuestion) throws Exception {
        XaListing listing = sessions.list();
        if (!listing.isFromReplica()) {
            return listing.branches();
        }
        List<Xid> own = ownOnReplica(listing);
        if (preparedOnReplica.stream().noneMatch(inQuestion)) {
            throw new ReplicaException(String.valueOf(sessions.replicaFailure().getMessage()), replicaIdentity());
        }
        return own;
    }

    /** Lists branches in order to complete them, or to learn that those of this process have ended. */
    List<Xid> listForRecovery() throws Exception {
        XaListing listing = sessions.list();
        if (!listing.isFromReplica()) {
            hasReported.set(false);
            return listing.branches();
        }
        List<Xid> own = ownOnReplica(listing);
        if (!hasReported.getAndSet(true)) {
            log.warn(
                    "'{}' leads to a read-only replica, so the branches that are prepared on its primary cannot be listed or recovered."
                            + " If it is meant for a replica, name it in distlock.txn.xa.non-xa-data-sources",
                    sessions.name());
        }
        return own;
    }

    private List<Xid> ownOnReplica(XaListing listing) throws XAException {
        if (hasPreparedOnPrimary) {
            throw sessions.replicaFailure();
        }
        return preparedOnReplica.stream()
                .flatMap(branch -> listing.branches().stream().filter(BranchXid.of(branch)::equals))
                .toList();
    }

    /** A PostgreSQL standby lists nothing, and cannot prepare. */
    private boolean isOnReplica(BranchId branch) throws Exception {
        XaListing listing = sessions.list();
        return listing.isFromReplica() && listing.branches().stream().anyMatch(BranchXid.of(branch)::equals);
    }

    private String primaryIdentity() {
        return sessions.name() + "@" + sessions.scope();
    }

    private String replicaIdentity() {
        return primaryIdentity() + ReplicaException.IDENTITY_SUFFIX;
    }
}
