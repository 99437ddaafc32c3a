package io.distlock.txn.autoconfigure.messaging;

import io.distlock.jdbc.DatabaseProduct;
import io.distlock.jdbc.DriverConnection;
import io.distlock.jdbc.ReplicaCheck;
import io.distlock.jdbc.SynchronousStandby;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a database session that decide whether its transaction can store messages.
 *
 * @param role as selected with {@code SET ROLE}
 * @param commitsDurably whether an ordinary commit is as safe as one with a decision record
 */
record WriteSettings(@Nullable String role, boolean commitsDurably) {

    /** An ordinary commit also succeeds if its wait for a synchronous standby is cancelled. */
    private static final String POSTGRES =
            "SELECT current_setting('role'), current_setting('synchronous_commit') <> 'off' AND NOT (%s)"
                    .formatted(SynchronousStandby.IS_CONFIGURED);

    static WriteSettings of(Connection connection) throws SQLException {
        return switch (DatabaseProduct.of(connection)) {
            case POSTGRESQL -> query(connection, POSTGRES + ReplicaCheck.ROUTED_AS_WRITE);
            case MYSQL -> query(connection, "SELECT CURRENT_ROLE(), TRUE");
            default -> new WriteSettings(null, true);
        };
    }

    /** Bypasses the pool, because Druid's wall filter rejects {@code current_setting}. */
    private static WriteSettings query(Connection connection, String sql) throws SQLException {
        try (Statement statement = DriverConnection.of(connection).createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            row.next();
            return new WriteSettings(row.getString(1), row.getBoolean(2));
        }
    }
}
