package io.distlock.devservers;

import java.sql.Connection;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import javax.sql.XADataSource;

/**
 * One real database, ready for two-phase commit, for tests that shall run on every kind: a PostgreSQL, unless the system property {@link
 * #KIND} is {@code mysql}, {@code mariadb} or {@code pgbouncer}, as {@code ./mvnw verify -Ddatabase=mysql} makes it. That runs the classes
 * with the JUnit tag {@code database} alone.
 *
 * <p>Queries are thread-safe; closing is confined to one thread at a time.
 */
public interface DatabaseServer extends AutoCloseable {

    String KIND = "distlock.dev-servers.database";
    String POSTGRES = "postgresql";
    String PGBOUNCER = "pgbouncer";

    /** Starts a server and returns when it takes connections. */
    static DatabaseServer start() {
        return start(Map.of());
    }

    /**
     * Starts a server with settings that win over ours; their names depend on the kind, but for {@code max_connections}.
     *
     * @throws DevServerException if it does not start
     */
    static DatabaseServer start(Map<String, String> settings) {
        String kind = System.getProperty(KIND, POSTGRES);
        return switch (kind) {
            case POSTGRES -> PostgresServer.start(settings);
            case PGBOUNCER -> PgBouncerNode.start(settings);
            case "mysql", "mariadb" -> MySqlNode.start(settings);
            default -> throw new DevServerException("There is no database '" + kind + "' for tests");
        };
    }

    /** Whether no other kind was asked for: only then do tests run that have to do with no database. */
    static boolean isDefault() {
        return System.getProperty(KIND, POSTGRES).equals(POSTGRES);
    }

    /** Whether it is a PostgreSQL that starts, perhaps behind a pooler. */
    static boolean isPostgres() {
        return isDefault() || isPooled();
    }

    /** Whether it is a MariaDB that starts. */
    static boolean isMariaDb() {
        return "mariadb".equals(System.getProperty(KIND));
    }

    /** Whether clients share the server's sessions, so that a session setting outlives the connection that made it. */
    static boolean isPooled() {
        return PGBOUNCER.equals(System.getProperty(KIND));
    }

    /** The platforms whose stored formats this build tests: that of its server, and H2 in the default build. */
    static List<String> platforms() {
        return isDefault() ? List.of(POSTGRES, "h2") : List.of(isPostgres() ? POSTGRES : "mysql");
    }

    /** What scripts for this kind are called after: {@code postgresql}, or {@code mysql}, which is for MariaDB too. */
    String platform();

    /** Name or address of the machine. */
    String host();

    /** The port at {@link #host()}. */
    int port();

    /** URL for {@link DatabaseUrl}, of a database that is there from the start. */
    String jdbcUrl();

    /** The same behind a {@link TcpProxy}. */
    default String jdbcUrl(TcpProxy proxy) {
        return jdbcUrl().replace("//" + host() + ":" + port() + "/", "//" + proxy.host() + ":" + proxy.port() + "/");
    }

    /** URL of another database on this server. */
    String jdbcUrl(String database);

    /** Makes such a database. */
    void createDatabase(String name);

    /** How many clients are connected, this question included. */
    long sessions();

    /** How many sessions wait for a lock of another one. */
    long waitingSessions();

    /** How many transactions are prepared and not ended. */
    long preparedTransactions();

    /** Ends the session of a connection from outside, as an administrator does. */
    void endSession(Connection connection);

    /** Ends all sessions but its own. */
    void endSessions();

    /** A data source without pool: every connection is a new one. */
    default DataSource dataSource() {
        return DatabaseUrl.dataSource(jdbcUrl());
    }

    /** As {@link #dataSource()}, for two-phase commit. */
    default XADataSource xaDataSource() {
        return DatabaseUrl.xaDataSource(jdbcUrl());
    }

    /** Stops the server and removes its data; may be repeated. */
    @Override
    void close();
}
