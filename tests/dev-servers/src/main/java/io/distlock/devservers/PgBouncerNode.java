package io.distlock.devservers;

import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * A PostgreSQL behind a PgBouncer in transaction mode, where the transactions of one connection run in many sessions. The system property
 * {@code pgbouncer} names the executable. Queries are thread-safe; all else is confined to one thread at a time.
 */
final class PgBouncerNode implements PostgresServer, DatabaseNode {

    private static final Duration START_LIMIT = Duration.ofSeconds(30);

    private final PostgresNode postgres;
    private final ServerHome home;
    private final int port;
    private final ServerProcess process;

    private PgBouncerNode(PostgresNode postgres, ServerHome home, int port) throws IOException {
        this.postgres = postgres;
        this.home = home;
        this.port = port;
        // PgBouncer looks up all other users in the server, and logs in as each of them.
        Files.writeString(home.path().resolve("users.txt"), "\"postgres\" \"\"\n");
        Files.writeString(
                home.path().resolve("pgbouncer.ini"),
                """
                [databases]
                * = host=%s port=%d
                [pgbouncer]
                listen_addr = %s
                listen_port = %d
                unix_socket_dir =
                auth_type = trust
                auth_file = users.txt
                auth_user = postgres
                pool_mode = transaction
                max_client_conn = 1000
                default_pool_size = 100
                server_login_retry = 1
                ignore_startup_parameters = extra_float_digits
                """
                        .formatted(postgres.host(), postgres.port(), postgres.host(), port));
        this.process = ServerProcess.start(home, command());
    }

    static PgBouncerNode start(Map<String, String> settings) {
        PostgresNode postgres = PostgresNode.start(settings);
        ServerHome home = ServerHome.create("pgbouncer");
        try {
            PgBouncerNode node = new PgBouncerNode(postgres, home, FreePorts.next());
            Await.until("PgBouncer answers", START_LIMIT, () -> !node.process.isAlive() || node.isAnswering());
            if (!node.process.isAlive()) {
                throw new DevServerException("PgBouncer ended at once:\n" + node.process.logTail());
            }
            return node;
        } catch (IOException | RuntimeException e) {
            home.abandon();
            postgres.close();
            throw new DevServerException("PgBouncer did not start", e);
        }
    }

    /** It refuses to run as root. */
    private static List<String> command() {
        String program = System.getProperty("pgbouncer", "pgbouncer");
        return System.getProperty("user.name").equals("root")
                ? List.of(program, "-u", "nobody", "pgbouncer.ini")
                : List.of(program, "pgbouncer.ini");
    }

    private boolean isAnswering() {
        try (Connection connection = dataSource().getConnection()) {
            return connection.isValid(1);
        } catch (SQLException e) {
            return false;
        }
    }

    @Override
    public String host() {
        return postgres.host();
    }

    @Override
    public int port() {
        return port;
    }

    @Override
    public String jdbcUrl() {
        return jdbcUrl("postgres");
    }

    /**
     * Disables prepared statements, which this PgBouncer would not find again. The driver sends the application name at login, because the
     * pooler misses a {@code SET} that does not change the session's value.
     */
    @Override
    public String jdbcUrl(String database) {
        return "jdbc:postgresql://%s:%d/%s?prepareThreshold=0&assumeMinServerVersion=9.0"
                .formatted(host(), port, database);
    }

    @Override
    public void stop() {
        postgres.stop();
    }

    @Override
    public void restart() {
        postgres.restart();
        Await.until("PgBouncer has found the server again", START_LIMIT, this::isAnswering);
    }

    @Override
    public void copyData() {
        postgres.copyData();
    }

    @Override
    public void returnToCopy() {
        postgres.returnToCopy();
    }

    @Override
    public void close() {
        try {
            process.kill();
        } finally {
            home.close();
            postgres.close();
        }
    }
}
