package io.distlock.txn.xa;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import javax.transaction.xa.XAException;
import javax.transaction.xa.Xid;

/**
 * The prepared branches of a resource. A replica lacks some or all of those on its primary, so its listing proves no absence. Immutable.
 */
record XaListing(List<Xid> branches, boolean isFromReplica) {

    static XaListing of(XaSource.Session session) throws XAException {
        try {
            Connection connection = session instanceof XaSource.JdbcSession jdbc ? jdbc.connection() : null;
            if (connection != null && BranchScope.isPostgres(connection)) {
                return PostgresListing.read(connection);
            }
            // Asked first, because a promotion between the two statements must not vouch for the listing.
            boolean isReplica = connection != null && BranchScope.isReplica(connection);
            return new XaListing(XaScan.list(session.resource()), isReplica);
        } catch (SQLException e) {
            throw SqlXaResource.failure(XAException.XAER_RMFAIL, e);
        }
    }
}
