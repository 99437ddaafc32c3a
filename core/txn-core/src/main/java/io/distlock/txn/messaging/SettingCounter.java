package io.distlock.txn.messaging;

import io.distlock.jdbc.DriverConnection;
import io.distlock.jdbc.ReplicaCheck;
import io.distlock.jdbc.Sql;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Counts on PostgreSQL, in a setting that ends with the transaction. Unlike a row, it leaves nothing to vacuum, and the insert can return it.
 * The statements bypass the pool, because Druid's wall filter rejects {@code current_setting}.
 */
final class SettingCounter implements SendCounter {

    private static final String COUNT = "CAST(concat('0', current_setting('distlock.sent', true)) AS int)";
    private static final String INCREMENT =
            "SELECT txid_current(), set_config('distlock.sent', CAST(%s + 1 AS text), true)".formatted(COUNT);

    private long transaction;
    private int count;

    /** The increments of earlier transactions, which the application has committed directly on the connection. */
    private int committed;

    @Override
    public boolean increment(Connection connection, int expected) throws SQLException {
        Connection driver = DriverConnection.of(connection);
        try (PreparedStatement select = driver.prepareStatement(INCREMENT + ReplicaCheck.ROUTED_AS_WRITE);
                ResultSet row = select.executeQuery()) {
            row.next();
            update(driver, row, expected);
        }
        return true;
    }

    @Override
    public boolean finish(Connection connection, int expected, Insert insert) throws SQLException {
        Connection driver = DriverConnection.of(connection);
        insert.run(
                driver,
                Optional.of(
                        new MessageTable.Returning("txid_current(), " + COUNT, row -> update(driver, row, expected))));
        return committed + count >= expected;
    }

    @Override
    public boolean locksIfUndone(int expected) {
        return false;
    }

    private void update(Connection driver, ResultSet row, int expected) throws SQLException {
        if (count > 0 && row.getLong(1) != transaction && hasCommitted(driver)) {
            committed = Math.min(committed + count, expected); // a savepoint may have undone some
        }
        transaction = row.getLong(1);
        count = row.getInt(2);
    }

    private boolean hasCommitted(Connection driver) throws SQLException {
        return Sql.isTrue(
                driver, "SELECT txid_status(%s) = 'committed'".formatted(transaction) + ReplicaCheck.ROUTED_AS_WRITE);
    }
}
