package io.distlock.txn.xa;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HexFormat;
import java.util.Map;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * The resource of a MySQL server with {@code xa_detach_on_prepare}, whose connection can return to the pool once its branch is prepared.
 *
 * <p>It sends the XA statements itself, because the drivers assume that a branch keeps its connection. Connector/J would reject local
 * transactions on it until phase two. With {@code pinGlobalTxToPhysicalConnection}, the drivers would send phase two over it while another
 * transaction uses it. As thread-safe as the connection.
 */
final class DetachingXaResource extends DelegatingXaResource {

    /** The XA errors of the server, by its error number. */
    private static final Map<Integer, Integer> XA_ERRORS = Map.of(
            1397, XAException.XAER_NOTA,
            1398, XAException.XAER_INVAL,
            1399, XAException.XAER_RMFAIL,
            1400, XAException.XAER_OUTSIDE,
            1401, XAException.XAER_RMERR,
            1402, XAException.XA_RBROLLBACK,
            1440, XAException.XAER_DUPID,
            1613, XAException.XA_RBTIMEOUT,
            1614, XAException.XA_RBDEADLOCK);

    private final Connection connection;

    DetachingXaResource(Connection connection, XAResource driver) {
        super(driver);
        this.connection = connection;
    }

    @Override
    public void start(Xid xid, int flags) throws XAException {
        execute("XA START ", xid, flags == TMNOFLAGS ? "" : " RESUME");
    }

    @Override
    public void end(Xid xid, int flags) throws XAException {
        execute("XA END ", xid, flags == TMSUSPEND ? " SUSPEND" : "");
    }

    @Override
    public int prepare(Xid xid) throws XAException {
        execute("XA PREPARE ", xid, "");
        return XA_OK;
    }

    @Override
    public void commit(Xid xid, boolean onePhase) throws XAException {
        execute("XA COMMIT ", xid, onePhase ? " ONE PHASE" : "");
    }

    @Override
    public void rollback(Xid xid) throws XAException {
        execute("XA ROLLBACK ", xid, "");
    }

    /** MySQL cannot share a branch between connections. */
    @Override
    public boolean isSameRM(XAResource other) {
        return other == this;
    }

    private void execute(String command, Xid xid, String option) throws XAException {
        HexFormat hex = HexFormat.of();
        try (Statement statement = connection.createStatement()) {
            statement.execute(command + "X'" + hex.formatHex(xid.getGlobalTransactionId()) + "', X'"
                    + hex.formatHex(xid.getBranchQualifier()) + "', " + xid.getFormatId() + option);
        } catch (SQLException e) {
            XAException failure = new XAException(e.getMessage());
            failure.errorCode = XA_ERRORS.getOrDefault(e.getErrorCode(), XAException.XAER_RMFAIL);
            failure.initCause(e);
            throw failure;
        }
    }
}
