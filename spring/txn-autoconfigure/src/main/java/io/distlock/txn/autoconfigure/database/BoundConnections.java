package io.distlock.txn.autoconfigure.database;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The JDBC connections that Spring has bound to the current thread. Stateless. */
public final class BoundConnections {

    private BoundConnections() {}

    public static List<ConnectionHolder> all() {
        List<ConnectionHolder> holders = new ArrayList<>();
        for (Object resource :
                TransactionSynchronizationManager.getResourceMap().values()) {
            if (resource instanceof ConnectionHolder holder) {
                holders.add(holder);
            }
        }
        return holders;
    }

    /** Whether the holder has a connection whose auto-commit is off. */
    public static boolean isInTransaction(ConnectionHolder holder) throws SQLException {
        return holder.getConnectionHandle() != null && !holder.getConnection().getAutoCommit();
    }
}
