package io.distlock.txn.tcc;

import io.distlock.jdbc.SqlDialect;
import io.distlock.jdbc.UnsupportedDatabaseException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The clock of the database, and how the table of branches keeps its times: those of MySQL are UTC, as its type has no zone. Any database
 * that knows standard SQL will do. Immutable.
 */
final class BranchClock {

    private static final BranchClock STANDARD = new BranchClock(null);

    /** Null for a database that uses standard SQL. */
    private final @Nullable SqlDialect mySql;

    private BranchClock(@Nullable SqlDialect mySql) {
        this.mySql = mySql;
    }

    static BranchClock of(Connection connection) throws SQLException {
        try {
            SqlDialect dialect = SqlDialect.of(connection);
            return dialect.platform().equals("mysql") ? new BranchClock(dialect) : STANDARD;
        } catch (UnsupportedDatabaseException e) {
            return STANDARD;
        }
    }

    /** The present, in a statement. */
    String now() {
        return mySql == null ? "CURRENT_TIMESTAMP" : mySql.now();
    }

    Instant get(ResultSet row, int column) throws SQLException {
        return mySql == null ? row.getTimestamp(column).toInstant() : mySql.getInstant(row, column);
    }

    void set(PreparedStatement statement, int index, Instant time) throws SQLException {
        if (mySql == null) {
            statement.setTimestamp(index, Timestamp.from(time));
        } else {
            mySql.setInstant(statement, index, time);
        }
    }
}
