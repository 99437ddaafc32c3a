package io.distlock.txn.log.jdbc;

import io.distlock.jdbc.DatabaseProduct;
import java.sql.Connection;
import java.sql.SQLException;

/** Runs a step on an auto-commit connection at the isolation level that it needs, whatever the level of the pool. Stateless. */
final class Isolation {

    private Isolation() {}

    /** Runs a step that must not see uncommitted rows. */
    static <T> T withoutDirtyReads(Connection connection, Steps.Step<T> step) throws SQLException {
        // PostgreSQL has no dirty reads at any level, and asking for the level costs a round trip.
        if (DatabaseProduct.POSTGRESQL.isBehind(connection)
                || connection.getTransactionIsolation() != Connection.TRANSACTION_READ_UNCOMMITTED) {
            return step.run(connection);
        }
        return at(Connection.TRANSACTION_READ_COMMITTED, connection, step);
    }

    /** Runs a step at the given level and restores the previous one. */
    static <T> T at(int level, Connection connection, Steps.Step<T> step) throws SQLException {
        int previous = connection.getTransactionIsolation();
        connection.setTransactionIsolation(level);
        return step.runAndRestore(connection, used -> used.setTransactionIsolation(previous));
    }
}
