package io.distlock.txn.messaging;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * Counts sends in the application's database transaction, so that any rollback also reduces the count. That reveals a rollback which Spring
 * does not report. Confined to the thread of the transaction.
 */
sealed interface SendCounter permits SettingCounter, RowCounter {

    /** Adds one; false if the connection accepts no statement now. */
    boolean increment(Connection connection) throws SQLException;

    /** Returns whether at least that many increments remain, and removes the counter. Requires an earlier increment. */
    boolean finish(Connection connection, int expected) throws SQLException;

    /** Whether a rollback of the next increment would leave a lock that blocks other transactions. */
    boolean locksIfUndone(int expected);
}
