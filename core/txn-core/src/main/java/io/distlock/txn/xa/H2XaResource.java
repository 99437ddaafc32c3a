package io.distlock.txn.xa;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.Xid;

/** The two-phase commit of H2, which keeps a prepared branch in its session. As thread-safe as the connection. */
final class H2XaResource extends SqlXaResource {

    private static final int NO_SUCH_TRANSACTION = 90129;
    private static final Pattern NAME = Pattern.compile("XID_([0-9]+)_(\\p{XDigit}*)_(\\p{XDigit}*)");

    private final Connection connection;

    private boolean isWorking;

    H2XaResource(Connection connection) {
        this.connection = connection;
    }

    @Override
    public void start(Xid xid, int flags) throws XAException {
        try {
            connection.setAutoCommit(false);
            isWorking = true;
        } catch (SQLException e) {
            throw failure(XAException.XAER_RMFAIL, e);
        }
    }

    @Override
    public void end(Xid xid, int flags) {}

    /** H2 ignores the prepare of a transaction that changed nothing. */
    @Override
    public int prepare(Xid xid) throws XAException {
        execute("PREPARE COMMIT " + name(xid));
        if (Stream.of(recover(TMNOFLAGS)).map(ListedXid::text).anyMatch(ListedXid.text(xid)::equals)) {
            return XA_OK;
        }
        commit(xid, true);
        return XA_RDONLY;
    }

    @Override
    public void commit(Xid xid, boolean onePhase) throws XAException {
        execute(onePhase ? "COMMIT" : "COMMIT TRANSACTION " + name(xid));
        isWorking = false;
    }

    @Override
    public void rollback(Xid xid) throws XAException {
        execute(isWorking ? "ROLLBACK" : "ROLLBACK TRANSACTION " + name(xid));
        isWorking = false;
    }

    @Override
    public Xid[] recover(int flag) throws XAException {
        List<Xid> listed = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT TRANSACTION_NAME FROM INFORMATION_SCHEMA.IN_DOUBT")) {
            while (row.next()) {
                Matcher name = NAME.matcher(row.getString(1));
                if (name.matches()) {
                    HexFormat hex = HexFormat.of();
                    listed.add(new ListedXid(
                            Integer.parseInt(name.group(1)), hex.parseHex(name.group(2)), hex.parseHex(name.group(3))));
                }
            }
        } catch (SQLException e) {
            throw failure(XAException.XAER_RMERR, e);
        }
        return listed.toArray(Xid[]::new);
    }

    private static String name(Xid xid) {
        return "\"XID_" + ListedXid.text(xid) + "\"";
    }

    private void execute(String sql) throws XAException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        } catch (SQLException e) {
            throw failure(e.getErrorCode() == NO_SUCH_TRANSACTION ? XAException.XAER_NOTA : XAException.XAER_RMERR, e);
        }
    }
}
