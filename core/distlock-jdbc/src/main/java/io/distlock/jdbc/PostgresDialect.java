package io.distlock.jdbc;

import java.sql.Connection;
import java.util.Optional;
import java.util.regex.Pattern;

/** PostgreSQL 12 or later. Times are {@code TIMESTAMP WITH TIME ZONE}. */
final class PostgresDialect implements SqlDialect {

    private static final String ITSELF = "PostgreSQL ";
    private static final Pattern DERIVED =
            Pattern.compile("-YB-|yugabyte|cockroach|redshift|greenplum|gaussdb|opengauss", Pattern.CASE_INSENSITIVE);

    @Override
    public String platform() {
        return "postgresql";
    }

    @Override
    public Optional<String> otherProduct(Connection connection) {
        return ServerVersion.ask(connection, "SELECT version()").filter(PostgresDialect::isOther);
    }

    static boolean isOther(String version) {
        return !version.startsWith(ITSELF) || DERIVED.matcher(version).find();
    }

    @Override
    public String now() {
        return "clock_timestamp()";
    }

    @Override
    public String nowPlusMillis() {
        return "clock_timestamp() + CAST(? AS BIGINT) * INTERVAL '1 millisecond'";
    }

    @Override
    public String nowMicros() {
        return "CAST(EXTRACT(EPOCH FROM clock_timestamp()) * 1000000 AS BIGINT)";
    }

    @Override
    public String forShare(String alias) {
        return "FOR SHARE OF " + alias;
    }

    @Override
    public String forShare() {
        return "FOR SHARE";
    }

    // A violated constraint would end the whole transaction.
    @Override
    public String unlessPresent() {
        return "ON CONFLICT DO NOTHING";
    }
}
