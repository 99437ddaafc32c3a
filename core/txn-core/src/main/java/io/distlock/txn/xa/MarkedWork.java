package io.distlock.txn.xa;

import io.distlock.jdbc.TransactionMark;
import java.sql.Connection;
import java.sql.SQLException;

/** Local work in MySQL and MariaDB, which end a transaction without telling at its commit. As thread-safe as the connection. */
final class MarkedWork implements SessionWork {

    private static final int NO_SUCH_SAVEPOINT = 1305;

    private final Connection connection;
    private TransactionMark mark = TransactionMark.NONE;

    MarkedWork(Connection connection) {
        this.connection = connection;
    }

    @Override
    public void begin() throws SQLException {
        mark = TransactionMark.set(connection);
    }

    @Override
    public void requireUnharmed() throws SQLException {
        mark.require(connection);
    }

    @Override
    public boolean wasEnded() {
        try {
            mark.require(connection);
            return false;
        } catch (SQLException e) {
            return e.getCause() instanceof SQLException cause && cause.getErrorCode() == NO_SUCH_SAVEPOINT;
        }
    }

    /** The pooled connection may next serve an XA branch, which sets no mark. */
    @Override
    public void end() {
        mark = TransactionMark.NONE;
    }
}
