package io.distlock.jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Where a connection finds its tables. Two connections use the same database if their locations are equal.
 *
 * <p>The user is not part of a location, because credentials rotate and instances can have different roles. Two addresses of one server are
 * different locations. The factory methods run one query, which begins a transaction unless auto-commit is on.
 *
 * @param address the URL, without credentials and with only the parameters that select a server
 * @param catalog the database on that server; null if none is selected
 * @param schema null if none is selected, and always on MySQL and MariaDB
 */
public record DatabaseLocation(String address, @Nullable String catalog, @Nullable String schema) {

    private static final Pattern SERVER_PARAMETER = Pattern.compile(
            "(?i)((pg)?host|(pg)?port|serverName|portNumber|instanceName|cloudSqlInstance|alloydbInstanceName"
                    + "|socketFactoryArg|unixSocketPath|localSocket|junixsocket[.]file)=.*");

    /** By URL, because each TCC try and each message compares its location. */
    private static final Map<String, String> ADDRESSES = new ConcurrentHashMap<>();

    private static final int ADDRESSES_MAX = 256;

    private static final String SCHEMA_ON_SEARCH_PATH =
            """
            SELECT coalesce((SELECT n.nspname FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace
              WHERE c.oid = to_regclass(?)), current_schema())""";

    /** Returns the current catalog and schema of a connection. */
    public static DatabaseLocation of(Connection connection) throws SQLException {
        // The MySQL drivers do not notice a USE statement.
        return SqlDialect.platformOf(connection).equals("mysql")
                ? new DatabaseLocation(address(connection), query(connection, "SELECT DATABASE()"), null)
                : inSchema(connection, connection.getSchema());
    }

    /** Returns the location of a connection whose current schema is known. Runs no query on PostgreSQL. */
    public static DatabaseLocation inSchema(Connection connection, @Nullable String schema) throws SQLException {
        return new DatabaseLocation(address(connection), connection.getCatalog(), schema);
    }

    /**
     * Returns where a connection finds a table, or would create it. On PostgreSQL, this can be any schema on the search path.
     *
     * @param table its name in statements, without quotes and optionally with a schema
     */
    public static DatabaseLocation of(Connection connection, String table) throws SQLException {
        if (table.contains(".")) {
            return new DatabaseLocation(address(connection), null, table.substring(0, table.indexOf('.')));
        }
        return SqlDialect.platformOf(connection).equals("postgresql")
                ? new DatabaseLocation(
                        address(connection), connection.getCatalog(), query(connection, SCHEMA_ON_SEARCH_PATH, table))
                : of(connection);
    }

    /** Whether a {@linkplain #qualify qualified} name leads to this location on a connection. Runs no query. */
    public boolean isReachableFrom(Connection connection) throws SQLException {
        return address.equals(address(connection))
                && (schema == null || Objects.equals(catalog, connection.getCatalog()));
    }

    /** Returns a name for a table at this location that ignores a connection's current schema; empty if no schema is selected. */
    public Optional<String> qualify(String table, Connection connection) throws SQLException {
        boolean isMySql = SqlDialect.platformOf(connection).equals("mysql");
        String quote = isMySql ? "`" : "\"";
        return Optional.ofNullable(isMySql ? catalog : schema)
                .map(name -> quote + name.replace(quote, quote + quote) + quote + "." + table);
    }

    /** Omits the login of an Oracle URL, which the address keeps. */
    @Override
    public String toString() {
        String shown = address.replaceFirst("^(jdbc:oracle:\\w+:).*@", "$1@");
        return "%s (catalog %s%s)".formatted(shown, catalog, schema == null ? "" : ", schema " + schema);
    }

    static String address(@Nullable String url) {
        String[] parts = String.valueOf(url).split("[?;]", 2);
        String server = parts[0].replaceFirst("//[^/]*@", "//").replaceAll("(?i)(user|password)=[^,)]*", "");
        Stream<String> parameters = parts.length == 1 ? Stream.empty() : Arrays.stream(parts[1].split("[&;]", -1));
        return Stream.concat(
                        Stream.of(server),
                        parameters.filter(SERVER_PARAMETER.asMatchPredicate()).sorted())
                .collect(Collectors.joining(";"));
    }

    private static String address(Connection connection) throws SQLException {
        String url = String.valueOf(connection.getMetaData().getURL());
        if (ADDRESSES.size() >= ADDRESSES_MAX) {
            ADDRESSES.clear();
        }
        return ADDRESSES.computeIfAbsent(url, DatabaseLocation::address);
    }

    private static @Nullable String query(Connection connection, String sql, String... parameters) throws SQLException {
        try (PreparedStatement select = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                select.setString(i + 1, parameters[i]);
            }
            try (ResultSet row = select.executeQuery()) {
                return row.next() ? row.getString(1) : null;
            }
        }
    }
}
