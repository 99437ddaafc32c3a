package io.distlock.txn.xa;

import io.distlock.jdbc.DatabaseProduct;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Set;

/**
 * What the session of a database can tell of a transaction's work in it. Between two works it watches nothing, so
 * that a connection which takes part in no transaction stays as it is. As thread-safe as the connection.
 */
public interface SessionWork {

    static SessionWork of(Connection connection) throws SQLException {
        Optional<PostgresSession> postgres = PostgresSession.of(connection);
        if (postgres.isPresent()) {
            return new PostgresWork(postgres.get());
        }
        return DatabaseProduct.POSTGRESQL.isBehind(connection)
                ? new PortablePostgresWork(connection)
                : new MarkedWork(connection);
    }

    /** Watches from here to {@link #end}. */
    public default void begin() throws SQLException {}

    /** @throws SQLException if the work must not go on, before each of its statements */
    public default void requireOpen() throws SQLException {}

    /** @throws SQLException if the work must roll back, though the database would not tell it */
    default void requireUnharmed() throws SQLException {}

    /** Prepares to detect that the work ends its transaction through the driver's connection, between two checks. */
    public default void expose() throws SQLException {}

    /** Whether the transaction is no longer the one that the work began in. Only a rollback may follow. */
    public default boolean wasEnded() {
        return false;
    }

    /** Whether the server has aborted the transaction after an error, as far as the driver knows. */
    default boolean isAborted() {
        return false;
    }

    /**
     * Asks the server whether the transaction has written or locked rows. Empty if it cannot tell cheaply.
     *
     * @param functions those that it has called; one that may have other effects, such as a notification, counts as a write
     */
    default Optional<Boolean> hasWritten(Set<String> functions) throws SQLException {
        return Optional.empty();
    }

    /** Returns false if the server reports a write. Otherwise, it may commit in the same round trip, and the caller must end the work. */
    default boolean confirmEmpty() throws SQLException {
        return true;
    }

    /** May be repeated. */
    public default void end() {}
}
