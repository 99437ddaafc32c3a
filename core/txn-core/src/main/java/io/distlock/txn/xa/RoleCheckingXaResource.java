package io.distlock.txn.xa;

import io.distlock.jdbc.ReplicaCheck;
import io.distlock.jdbc.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * Checks the role of the server for the branches of one MySQL or MariaDB connection, because a read-only server still prepares and completes
 * branches. As thread-safe as the connection.
 *
 * <p>A switchover makes the primary read-only before its replica catches up, and can leave the connection open. A prepare, commit or rollback
 * therefore counts only if the server is still writable afterwards. An earlier check could not tell, because the process may pause after it.
 *
 * <p>Each check takes its own round trip. The response to an XA statement does not show the role, and the drivers send two statements in one
 * query only with {@code allowMultiQueries}. As an expression in a {@code SET} statement, the check would make ProxySQL lock the session to
 * one host group.
 *
 * <p>A branch that starts on a replica is read-only, so that it can vote without a prepare. A replica would prepare a read, which recovery
 * cannot tell from its copy of a branch of the primary, and whose locks stop the replication.
 */
class RoleCheckingXaResource extends DelegatingXaResource {

    private final Connection connection;

    private boolean wasChecked;
    private boolean isReplica;
    private boolean hasUnpreparedBranch;

    RoleCheckingXaResource(Connection connection, XAResource resource) {
        super(resource);
        this.connection = connection;
    }

    /** Checks the role, unless the last check found a primary. */
    @Override
    public void start(Xid xid, int flags) throws XAException {
        hasUnpreparedBranch = true;
        if (flags == TMNOFLAGS && (!wasChecked || isReplica)) {
            try {
                isReplica = ReplicaCheck.isReplica(connection);
                wasChecked = true;
                if (isReplica) {
                    Sql.execute(connection, "SET TRANSACTION READ ONLY");
                }
            } catch (SQLException e) {
                throw SqlXaResource.failure(XAException.XAER_RMFAIL, e);
            }
        }
        super.start(xid, flags);
    }

    /** Rolls the branch back and votes no if the server has become read-only. */
    @Override
    public int prepare(Xid xid) throws XAException {
        if (isReplica) {
            rollback(xid);
            return XA_RDONLY;
        }
        int vote = super.prepare(xid);
        if (isDemoted()) {
            rollback(xid);
            throw failure(XAException.XA_RBROLLBACK, "so a new primary may lack the branch");
        }
        hasUnpreparedBranch = false;
        return vote;
    }

    @Override
    public void commit(Xid xid, boolean onePhase) throws XAException {
        super.commit(xid, onePhase);
        afterCompletion();
    }

    @Override
    public void rollback(Xid xid) throws XAException {
        super.rollback(xid);
        afterCompletion();
    }

    /** Fails after the commit or rollback of a prepared branch if the server has become read-only, so that the command is retried. */
    private void afterCompletion() throws XAException {
        if (hasUnpreparedBranch) {
            hasUnpreparedBranch = false; // the server itself rejects a one-phase commit
        } else if (isDemoted()) {
            throw failure(XAException.XAER_RMFAIL, "so the branch may still be prepared on a new primary");
        }
    }

    private boolean isDemoted() throws XAException {
        try {
            boolean isDemoted = ReplicaCheck.isReplica(connection);
            wasChecked &= !isDemoted;
            return isDemoted;
        } catch (SQLException e) {
            throw SqlXaResource.failure(XAException.XAER_RMFAIL, e);
        }
    }

    private static XAException failure(int code, String consequence) {
        return SqlXaResource.failure(
                code, new SQLException("The server has become read-only, as in a switchover, " + consequence, "25006"));
    }
}
