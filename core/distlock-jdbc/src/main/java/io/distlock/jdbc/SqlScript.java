package io.distlock.jdbc;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The statements that create tables where these are missing. Immutable.
 *
 * @param statements in their order
 */
public record SqlScript(List<String> statements) {

    private static final Logger logger = System.getLogger(SqlScript.class.getName());

    private static final int ATTEMPTS_MAX = 5;

    /** Those of {@code lock_timeout} and {@code statement_timeout}. */
    private static final List<String> POSTGRES_TIMEOUTS = List.of("55P03", "57014");

    private static final Pattern CREATE_INDEX =
            Pattern.compile("CREATE INDEX IF NOT EXISTS (\\w+) ON (.+) \\([^()]+\\)");

    /** Reads a script in which no text has a semicolon, and comments have lines of their own. */
    public static SqlScript of(String text) {
        return new SqlScript(Arrays.stream(text.replaceAll("(?m)^--.*$", "").split(";"))
                .map(String::strip)
                .filter(statement -> !statement.isEmpty())
                .toList());
    }

    /**
     * The text of a resource.
     *
     * @param owner a class in the same jar
     * @param path from the root, with a slash before it
     */
    public static String read(Class<?> owner, String path) {
        try (InputStream script = owner.getResourceAsStream(path)) {
            if (script == null) {
                throw new IllegalStateException("Resource " + path + " is missing");
            }
            return new String(script.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Executes each statement in its own transaction. Blocks. Idempotent, and safe to run in several processes at once. */
    public void run(Connection connection) throws SQLException {
        boolean autoCommit = connection.getAutoCommit();
        connection.setAutoCommit(true);
        try {
            for (String statement : statements) {
                Matcher index = CREATE_INDEX.matcher(statement);
                if (!index.matches() || !(SqlDialect.of(connection) instanceof PostgresDialect)) {
                    execute(connection, statement);
                } else if (!indexExists(connection, index.group(1), index.group(2))) {
                    createIndexUnlessBusy(connection, statement);
                }
            }
        } catch (RuntimeException e) {
            // Drivers throw SQLException, but the SQL parser of a wrapper may not.
            String wrapper = DriverConnection.hiddenBy(connection).orElseThrow(() -> e);
            throw new SQLException(
                    ("The wrapper %s cannot run distlock's DDL. Keep distlock's tables in a DataSource that connects directly to one"
                                    + " database; for the decision log, set distlock.txn.log.jdbc.url")
                            .formatted(wrapper),
                    e);
        } finally {
            connection.setAutoCommit(autoCommit);
        }
    }

    /**
     * PostgreSQL locks the table against writes before it evaluates {@code IF NOT EXISTS} for an index. The statement would wait for the
     * prepared branches that the starting instance has to recover, and block other writers meanwhile.
     */
    private static boolean indexExists(Connection connection, String index, String table) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement(
                "SELECT 1 FROM pg_catalog.pg_index i JOIN pg_catalog.pg_class c ON c.oid = i.indexrelid"
                        + " WHERE c.relname = ? AND i.indrelid = pg_catalog.to_regclass(?)")) {
            query.setString(1, index);
            query.setString(2, table);
            try (ResultSet found = query.executeQuery()) {
                return found.next();
            }
        }
    }

    /** These indexes only make queries faster, so a missing one must not stop the instance that would free the table. */
    private static void createIndexUnlessBusy(Connection connection, String sql) throws SQLException {
        try {
            retrying(() -> {
                connection.setAutoCommit(false);
                try (Statement statement = connection.createStatement()) {
                    statement.execute("SET LOCAL lock_timeout = '2s'");
                    statement.execute(sql);
                    connection.commit();
                } finally {
                    connection.rollback(); // sends nothing after the commit
                    connection.setAutoCommit(true);
                }
            });
        } catch (SQLException e) {
            if (!isTimeout(e)) {
                throw e;
            }
            logger.log(
                    Level.WARNING,
                    "An index is missing, and its creation has timed out, usually behind open or prepared transactions. Queries are"
                            + " slower until the next start creates it, or until you run: "
                            + sql);
        }
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        retrying(() -> Sql.execute(connection, sql));
    }

    private static boolean isTimeout(SQLException failure) {
        return POSTGRES_TIMEOUTS.contains(String.valueOf(failure.getSQLState()));
    }

    /** Two processes that create one table at once can both find it missing; the one that fails finds it at its next attempt. */
    private static void retrying(Creation creation) throws SQLException {
        for (int attempt = 1; ; attempt++) {
            try {
                creation.run();
                return;
            } catch (SQLException e) {
                if (attempt == ATTEMPTS_MAX || isTimeout(e)) {
                    throw e;
                }
            }
        }
    }

    @FunctionalInterface
    private interface Creation {

        void run() throws SQLException;
    }
}
