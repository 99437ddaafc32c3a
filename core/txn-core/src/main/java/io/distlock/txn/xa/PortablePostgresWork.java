package io.distlock.txn.xa;

import io.distlock.jdbc.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * The fallback for {@link PostgresWork} when the internal API of the driver is unavailable. It costs one more statement to detect a
 * transaction that the server has aborted, and does not detect COMMIT or ROLLBACK sent as SQL. As thread-safe as the connection.
 */
record PortablePostgresWork(Connection connection) implements SessionWork {

    @Override
    public void requireUnharmed() throws SQLException {
        Sql.execute(connection, "SELECT 1");
    }

    /** Adds the check to the driver's resource, which would report an aborted transaction as prepared or committed. */
    XAResource guard(XAResource driver) {
        return new DelegatingXaResource(driver) {

            @Override
            public void end(Xid xid, int flags) throws XAException {
                super.end(xid, flags);
                if (flags == TMSUCCESS) {
                    try {
                        requireUnharmed();
                    } catch (SQLException e) {
                        throw (XAException) new XAException(XAException.XA_RBROLLBACK).initCause(e);
                    }
                }
            }
        };
    }
}
