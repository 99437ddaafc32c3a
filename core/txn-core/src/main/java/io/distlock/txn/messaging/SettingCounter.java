package io.distlock.txn.messaging;

import io.distlock.jdbc.DriverConnection;
import io.distlock.jdbc.ReplicaCheck;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;

/**
 * Counts on PostgreSQL, in a setting that ends with the transaction. Unlike a row, it leaves nothing to vacuum. Its queries bypass the pool,
 * because Druid's wall filter rejects {@code current_setting}.
 */
final class SettingCounter implements SendCounter {

    private static final String COUNT = "CAST(concat('0', current_setting('distlock.sent', true)) AS int)";
    private static final String INCREMENT =
            "SELECT txid_current(), set_config('distlock.sent', CAST(%s + 1 AS text), true)".formatted(COUNT);
    private static final String READ = "SELECT txid_current(), " + COUNT;

    private long transaction;
    private int count;

    /** The increments of earlier transactions, which the application has committed directly on the connection. */
    private int committed;

    @Override
    public boolean increment(Connection connection) throws SQLException {
        update(connection, INCREMENT);
        return true;
    }

    @Override
    public boolean finish(Connection connection, int expected) throws SQLException {
        if (expected > 0) {
            update(connection, READ);
        }
        return committed + count >= expected;
    }

    @Override
    public boolean locksIfUndone(int expected) {
        return false;
    }

    private void update(Connection connection, String query) throws SQLException {
        long[] row = select(connection, query);
        if (count > 0 && row[0] != transaction) {
            String status = "SELECT 0, CASE txid_status(%s) WHEN 'committed' THEN %s ELSE 0 END";
            committed += Math.toIntExact(select(connection, status.formatted(transaction, count))[1]);
        }
        transaction = row[0];
        count = Math.toIntExact(row[1]);
    }

    private static long[] select(Connection connection, String query) throws SQLException {
        try (PreparedStatement select =
                        DriverConnection.of(connection).prepareStatement(query + ReplicaCheck.ROUTED_AS_WRITE);
                ResultSet row = select.executeQuery()) {
            row.next();
            return new long[] {row.getLong(1), row.getLong(2)};
        }
    }
}
