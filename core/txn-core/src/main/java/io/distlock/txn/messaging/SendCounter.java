package io.distlock.txn.messaging;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Counts sends in the application's database transaction, so that any rollback also reduces the count. That reveals a rollback which Spring
 * does not report. Confined to the thread of the transaction.
 */
sealed interface SendCounter permits SettingCounter, RowCounter {

    /** Writes the rows of the messages. */
    @FunctionalInterface
    interface Insert {

        void run(Connection connection, Optional<MessageTable.Returning> returning) throws SQLException;
    }

    /**
     * Adds one; false if the connection accepts no statement now.
     *
     * @param expected how many earlier increments should remain
     */
    boolean increment(Connection connection, int expected) throws SQLException;

    /**
     * Inserts the messages, and removes the counter. Requires an earlier increment.
     *
     * @return false if fewer increments remain than expected; the caller must then roll back
     */
    boolean finish(Connection connection, int expected, Insert insert) throws SQLException;

    /** Whether a rollback of the next increment would leave a lock that blocks other transactions. */
    boolean locksIfUndone(int expected);
}
