package io.distlock.txn.xa;

import io.distlock.jdbc.DatabaseProduct;
import io.distlock.jdbc.ReplicaCheck;
import io.distlock.txn.BranchId;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.Xid;

/**
 * The prepared branches of a resource. A replica lacks some or all of those on its primary, so its listing proves no absence. Immutable.
 */
record XaListing(List<Xid> branches, boolean isFromReplica, boolean hasSynchronousStandby) {

    /** Adds the branches of an earlier listing. */
    XaListing with(List<Xid> earlier) {
        Map<String, Xid> byName = new LinkedHashMap<>();
        Stream.concat(branches.stream(), earlier.stream())
                .forEach(listed -> byName.putIfAbsent(listed.toString(), listed));
        return new XaListing(List.copyOf(byName.values()), isFromReplica, hasSynchronousStandby);
    }

    Set<BranchId> branchesOf(String participant) {
        return branches.stream()
                .flatMap(listed -> BranchXid.read(listed).flatMap(xid -> xid.branchOf(participant)).stream())
                .collect(Collectors.toSet());
    }

    /** Lists the branches. The predicate tells whether the caller will rely on the absence of a branch from a listing. */
    static XaListing of(XaSource.Session session, Predicate<XaListing> reliesOnAbsence) throws XAException {
        try {
            Connection connection = session instanceof XaSource.JdbcSession jdbc ? jdbc.connection() : null;
            if (connection != null && DatabaseProduct.POSTGRESQL.isBehind(connection)) {
                return PostgresListing.read(connection);
            }
            // Asked first, because a promotion between the two statements must not vouch for the listing.
            boolean isReplica = connection != null && ReplicaCheck.isReplica(connection);
            XaListing listing = new XaListing(XaScan.list(session.resource()), isReplica, false);
            // Asked again, because after a demotion in between, another session can have completed a branch on this
            // server alone.
            boolean isDemoted = connection != null
                    && !isReplica
                    && reliesOnAbsence.test(listing)
                    && ReplicaCheck.isReplica(connection);
            return isDemoted ? new XaListing(listing.branches(), true, false) : listing;
        } catch (SQLException e) {
            throw SqlXaResource.failure(XAException.XAER_RMFAIL, e);
        }
    }
}
