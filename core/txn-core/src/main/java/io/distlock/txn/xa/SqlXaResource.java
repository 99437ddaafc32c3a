package io.distlock.txn.xa;

import java.sql.SQLException;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** An XA resource that sends SQL over an ordinary connection, without a driver's XA support. As thread-safe as the connection. */
abstract class SqlXaResource implements XAResource {

    /** Such a database never completes a branch heuristically. */
    @Override
    public void forget(Xid xid) throws XAException {
        throw new XAException(XAException.XAER_NOTA);
    }

    @Override
    public int getTransactionTimeout() {
        return 0;
    }

    @Override
    public boolean setTransactionTimeout(int seconds) {
        return false;
    }

    /** A branch belongs to one connection until it is prepared. */
    @Override
    @SuppressWarnings("ReferenceEquality")
    public boolean isSameRM(XAResource other) {
        return other == this;
    }

    static XAException failure(int code, SQLException cause) {
        XAException failure = new XAException(cause.getMessage());
        failure.errorCode = code;
        failure.initCause(cause);
        return failure;
    }
}
