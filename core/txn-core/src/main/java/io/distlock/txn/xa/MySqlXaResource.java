package io.distlock.txn.xa;

import io.distlock.jdbc.DatabaseProduct;
import io.distlock.jdbc.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The resource of a server that keeps a prepared branch attached to its connection: MariaDB, and MySQL without {@code
 * xa_detach_on_prepare}. No other connection can finish such a branch, so a paused or disconnected coordinator would block recovery for
 * hours. While a branch is prepared, its connection therefore has a short {@code wait_timeout}. When that expires, the server closes the
 * connection and keeps the branch, which any connection can then finish. As thread-safe as the connection.
 */
final class MySqlXaResource extends DelegatingXaResource {

    private static final Logger log = LoggerFactory.getLogger(MySqlXaResource.class);
    private static final int PREPARED_IDLE_SECONDS = 10;
    private static final int UNKNOWN_VARIABLE = 1193;

    private final Connection connection;
    private final boolean isMariaDb;
    private boolean isAttached;

    private MySqlXaResource(Connection connection, XAResource driver, boolean isMariaDb) {
        super(driver);
        this.connection = connection;
        this.isMariaDb = isMariaDb;
    }

    /** Returns the driver's resource unchanged unless the server is MySQL or MariaDB. */
    static XAResource wrapIfNeeded(Connection connection, XAResource driver) throws SQLException {
        if (!DatabaseProduct.MYSQL.isBehind(connection)) {
            return driver;
        }
        boolean isMariaDb = DatabaseProduct.isMariaDb(connection);
        return isMariaDb || !detachesOnPrepare(connection)
                ? new RoleCheckingXaResource(connection, new MySqlXaResource(connection, driver, isMariaDb))
                : new DetachingXaResource(connection);
    }

    @Override
    public int prepare(Xid xid) throws XAException {
        try {
            Sql.execute(
                    connection,
                    "SET @distlock_wait_timeout = @@SESSION.wait_timeout, SESSION wait_timeout = "
                            + PREPARED_IDLE_SECONDS);
        } catch (SQLException e) {
            throw (XAException) new XAException(XAException.XAER_RMFAIL).initCause(e);
        }
        isAttached = true;
        return super.prepare(xid); // never XA_RDONLY on these servers; after a failure the connection is discarded
    }

    @Override
    public void commit(Xid xid, boolean onePhase) throws XAException {
        try {
            super.commit(xid, onePhase);
        } catch (XAException e) {
            // When a connection closes, MariaDB rolls back its prepared branch only if the branch
            // wrote nothing, and reports that at commit (trans_xa_detach in sql/xa.cc).
            boolean wasReadOnly = isMariaDb && !onePhase && !isAttached && e.errorCode == XAException.XA_RBROLLBACK;
            if (!wasReadOnly) {
                throw e;
            }
        } finally {
            restoreIdleTimeout();
        }
    }

    @Override
    public void rollback(Xid xid) throws XAException {
        try {
            super.rollback(xid);
        } finally {
            restoreIdleTimeout();
        }
    }

    private void restoreIdleTimeout() {
        if (!isAttached) {
            return;
        }
        isAttached = false;
        try {
            Sql.execute(connection, "SET SESSION wait_timeout = @distlock_wait_timeout");
        } catch (SQLException e) {
            log.debug("Cannot restore wait_timeout after an XA branch because the connection has failed", e);
        }
    }

    private static boolean detachesOnPrepare(Connection connection) throws SQLException {
        try {
            return Sql.isTrue(connection, "SELECT @@xa_detach_on_prepare");
        } catch (SQLException e) {
            if (e.getErrorCode() == UNKNOWN_VARIABLE) {
                return false; // before MySQL 8.0.29
            }
            throw e;
        }
    }
}
