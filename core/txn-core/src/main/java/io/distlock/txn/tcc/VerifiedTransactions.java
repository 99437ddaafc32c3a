package io.distlock.txn.tcc;

import io.distlock.jdbc.DatabaseLocation;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Local transactions that verify the database of each connection. A try does that itself, because its first statement can return the
 * location. Implementations are thread-safe.
 */
public interface VerifiedTransactions extends LocalTransactions {

    /** Whether {@link #verify} can fail. */
    boolean hasFixedDatabase();

    /** As {@link #inTransaction}, for work that calls {@link #verify} before it runs any code of the application. */
    <T extends @Nullable Object> T inUnverifiedTransaction(LocalWork<T> work) throws Exception;

    /**
     * Verifies the database of a connection.
     *
     * @throws IllegalStateException if confirm and cancel would not find a row that is written there
     */
    void verify(Connection connection, DatabaseLocation current) throws SQLException;

    /** Throws if a try on PostgreSQL has ended with another search path than its confirm and cancel get. Runs one query. */
    void verifySearchPath(Connection connection) throws SQLException;
}
