package io.distlock.txn.xa;

import io.distlock.jdbc.ReplicaCheck;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;

/**
 * Makes the branches of one MySQL or MariaDB connection read-only while it leads to a replica, so that they can vote without a prepare. A
 * replica would prepare a read, which recovery cannot tell from its copy of a branch of the primary, and whose locks stop the replication.
 * As thread-safe as the connection.
 */
final class ReplicaBranches {

    private final Connection connection;

    private boolean wasChecked;
    private boolean isReplica;

    ReplicaBranches(Connection connection) {
        this.connection = connection;
    }

    /** A connection to a primary is checked only once. */
    void beforeStart(int flags) throws XAException {
        if (flags != XAResource.TMNOFLAGS || (wasChecked && !isReplica)) {
            return;
        }
        try {
            isReplica = ReplicaCheck.isReplica(connection);
            wasChecked = true;
            if (isReplica) {
                try (Statement statement = connection.createStatement()) {
                    statement.execute("SET TRANSACTION READ ONLY");
                }
            }
        } catch (SQLException e) {
            throw SqlXaResource.failure(XAException.XAER_RMFAIL, e);
        }
    }

    /** Whether the server rejects writes in the branch that was started last. */
    boolean isReadOnly() {
        return isReplica;
    }
}
