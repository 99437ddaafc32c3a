package io.distlock.txn.autoconfigure.idempotency;

import io.distlock.jdbc.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import org.jspecify.annotations.Nullable;

/**
 * The savepoint before a claim. It prefers the JDBC methods, because joined connections track them, and Druid's wall filter rejects the
 * statements. XA drivers reject those methods in a branch, although the databases accept the statements. As thread-safe as the connection.
 *
 * @param savepoint null if a statement has set it
 */
record ClaimSavepoint(Connection connection, @Nullable Savepoint savepoint) {

    private static final String SQL = "SAVEPOINT distlock_claim";

    static ClaimSavepoint set(Connection connection) throws SQLException {
        try {
            return new ClaimSavepoint(connection, connection.setSavepoint());
        } catch (SQLException rejectedByXaDriver) {
            Sql.execute(connection, SQL); // fails too if there is another cause
            return new ClaimSavepoint(connection, null);
        }
    }

    /** Fails if the transaction has ended meanwhile. */
    void rollBack() throws SQLException {
        if (savepoint == null) {
            Sql.execute(connection, "ROLLBACK TO " + SQL);
        } else {
            connection.rollback(savepoint);
        }
    }

    void release() throws SQLException {
        if (savepoint == null) {
            Sql.execute(connection, "RELEASE " + SQL);
        } else {
            connection.releaseSavepoint(savepoint);
        }
    }
}
