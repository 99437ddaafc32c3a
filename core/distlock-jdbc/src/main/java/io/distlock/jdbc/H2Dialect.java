package io.distlock.jdbc;

import java.sql.Connection;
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
