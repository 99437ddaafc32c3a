package io.distlock.txn.messaging;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.Function;

/**
 * The messages of a plain database transaction. Their rows commit with it, so they need no decision. Confined to the thread of the
 * transaction.
 */
public interface LocalMessages {

    /** Adds the message that the serializer makes for an id, and returns that id. It may stay in memory until {@link #write}. */
    String add(Connection connection, Function<String, StoredMessage> serializer) throws SQLException;

    /** Makes {@link #write} fail if the database ends the transaction before then. Does nothing if that has been done for its messages. */
    default void guard(Connection connection) throws SQLException {}

    /** Removes a message because the transaction has rolled back to a savepoint before it. */
    void withdraw(String id);

    /** Completes the rows. To be called as late as possible before the commit, and after each message that is added later. */
    void write(Connection connection) throws SQLException;

    /** Starts the delivery. If the process dies before this, a relay finds the rows. */
    void committed();
}
