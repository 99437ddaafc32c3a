package io.distlock.jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Optional;

/**
 * H2 2, for tests. It has no shared row locks, and its clock stands still within a transaction. Times are {@code TIMESTAMP WITH TIME
 * ZONE}.
 */
final class H2Dialect implements SqlDialect {

    @Override
    public String platform() {
        return "h2";
    }

    @Override
    public Optional<String> otherProduct(Connection connection) {
        return Optional.empty();
    }

    @Override
    public String parameter(String type) {
        return "CAST(? AS " + type + ")";
    }

    @Override
    public String now() {
        return "CURRENT_TIMESTAMP";
    }

    @Override
    public String nowPlusMillis() {
        return "DATEADD(MILLISECOND, CAST(? AS BIGINT), CURRENT_TIMESTAMP)";
    }

    @Override
    public String nowMicros() {
        return "DATEDIFF(MICROSECOND, TIMESTAMP WITH TIME ZONE '1970-01-01 00:00:00+00', CURRENT_TIMESTAMP)";
    }

    @Override
    public void setInstant(PreparedStatement statement, int index, Instant time) throws SQLException {
        statement.setObject(index, OffsetDateTime.ofInstant(time, ZoneOffset.UTC));
    }

    @Override
    public Instant getInstant(ResultSet row, int index) throws SQLException {
        return row.getObject(index, OffsetDateTime.class).toInstant();
    }

    @Override
    public String forShare(String alias) {
        return forShare();
    }

    @Override
    public String forShare() {
        return "FOR UPDATE";
    }

    @Override
    public String unlessPresent() {
        return "";
    }
}
