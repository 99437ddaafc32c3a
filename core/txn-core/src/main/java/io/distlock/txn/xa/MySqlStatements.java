package io.distlock.txn.xa;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import javax.transaction.xa.XAException;
import javax.transaction.xa.Xid;

/** Sends the XA statements of MySQL and MariaDB. As thread-safe as the connection. */
final class MySqlStatements extends SqlXaResource {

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

    MySqlStatements(Connection connection) {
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

    @Override
    public Xid[] recover(int flag) throws XAException {
        List<Xid> listed = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("XA RECOVER")) {
            while (row.next()) {
                int split = row.getInt(2);
                byte[] data = row.getBytes(4);
                listed.add(new ListedXid(
                        (int) row.getLong(1),
                        Arrays.copyOfRange(data, 0, split),
                        Arrays.copyOfRange(data, split, split + row.getInt(3))));
            }
        } catch (SQLException e) {
            throw failure(e);
        }
        return listed.toArray(Xid[]::new);
    }

    private void execute(String command, Xid xid, String option) throws XAException {
        HexFormat hex = HexFormat.of();
        try (Statement statement = connection.createStatement()) {
            statement.execute(command + "X'" + hex.formatHex(xid.getGlobalTransactionId()) + "', X'"
                    + hex.formatHex(xid.getBranchQualifier()) + "', " + xid.getFormatId() + option);
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    private static XAException failure(SQLException cause) {
        return failure(XA_ERRORS.getOrDefault(cause.getErrorCode(), XAException.XAER_RMFAIL), cause);
    }
}
