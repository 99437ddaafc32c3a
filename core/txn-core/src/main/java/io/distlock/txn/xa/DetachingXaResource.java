package io.distlock.txn.xa;

import java.sql.Connection;
import javax.transaction.xa.XAException;
import javax.transaction.xa.Xid;

/**
 * The resource of a MySQL server with {@code xa_detach_on_prepare}, whose connection can return to the pool once its branch is prepared.
 *
 * <p>It sends the XA statements itself, because the drivers assume that a branch keeps its connection. Connector/J would reject local
 * transactions on it until phase two. With {@code pinGlobalTxToPhysicalConnection}, the drivers would send phase two over it while another
 * transaction uses it. As thread-safe as the connection.
 */
final class DetachingXaResource extends MySqlStatements {

    private final ReplicaBranches replica;

    DetachingXaResource(Connection connection) {
        super(connection);
        this.replica = new ReplicaBranches(connection);
    }

    @Override
    public void start(Xid xid, int flags) throws XAException {
        replica.beforeStart(flags);
        super.start(xid, flags);
    }

    @Override
    public int prepare(Xid xid) throws XAException {
        if (replica.isReadOnly()) {
            rollback(xid);
            return XA_RDONLY;
        }
        int vote = super.prepare(xid);
        replica.afterPrepare(this, xid);
        return vote;
    }

    @Override
    public void commit(Xid xid, boolean onePhase) throws XAException {
        super.commit(xid, onePhase);
        replica.afterCompletion();
    }

    @Override
    public void rollback(Xid xid) throws XAException {
        super.rollback(xid);
        replica.afterCompletion();
    }
}
