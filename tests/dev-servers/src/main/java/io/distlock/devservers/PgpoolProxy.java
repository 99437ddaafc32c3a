package io.distlock.devservers;

import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/**
 * A Pgpool-II in front of a replicated PostgreSQL, which sends every statement that it considers a read to the standby. The system property
 * {@code pgpool} names the executable. Confined to one thread at a time.
 */
public final class PgpoolProxy implements AutoCloseable {

    private static final Duration START_LIMIT = Duration.ofSeconds(30);

    private static final String CONFIGURATION =
            """
            backend_clustering_mode = 'streaming_replication'
            listen_addresses = '127.0.0.1'
            port = %2$d
            pcp_listen_addresses = '127.0.0.1'
            pcp_port = %3$d
            socket_dir = '%1$s'
            pcp_socket_dir = '%1$s'
            logdir = '%1$s'
            pid_file_name = '%1$s/pgpool.id'
            pool_passwd = ''
            num_init_children = 8
            sr_check_user = 'postgres'
            load_balance_mode = on
            backend_hostname0 = '127.0.0.1'
            backend_port0 = %4$d
            backend_weight0 = 0
            backend_hostname1 = '127.0.0.1'
            backend_port1 = %5$d
            backend_weight1 = 1
            """;

    private final ServerHome home;
    private final int port = FreePorts.next();
    private final ServerProcess process;

    private PgpoolProxy(ServerHome home, ReplicatedDatabase database) throws IOException {
        this.home = home;
        Files.writeString(
                home.path().resolve("pgpool.conf"),
                CONFIGURATION.formatted(
                        home.path(),
                        port,
                        FreePorts.next(),
                        database.writable().port(),
                        database.standby().port()));
        Files.writeString(home.path().resolve("pcp.conf"), "");
        this.process = ServerProcess.start(
                home, List.of(System.getProperty("pgpool", "pgpool"), "-n", "-f", "pgpool.conf", "-F", "pcp.conf"));
    }

    /** Returns when the proxy accepts connections. */
    public static PgpoolProxy start(ReplicatedDatabase database) {
        ServerHome home = ServerHome.create("pgpool");
        try {
            PgpoolProxy proxy = new PgpoolProxy(home, database);
            Await.until("Pgpool-II responds", START_LIMIT, () -> !proxy.process.isAlive() || proxy.responds());
            if (!proxy.process.isAlive()) {
                throw new DevServerException("Pgpool-II has exited:\n" + proxy.process.logTail());
            }
            return proxy;
        } catch (IOException | RuntimeException e) {
            home.abandon();
            throw new DevServerException("Pgpool-II did not start", e);
        }
    }

    /** The URL for {@link DatabaseUrl}. */
    public String jdbcUrl() {
        return "jdbc:postgresql://127.0.0.1:%d/postgres".formatted(port);
    }

    @Override
    public void close() {
        try {
            process.signal("INT"); // SIGTERM would wait for the clients, and SIGKILL would leave the child processes
            process.terminate();
        } finally {
            home.close();
        }
    }

    private boolean responds() {
        try (Connection connection = DatabaseUrl.dataSource(jdbcUrl()).getConnection()) {
            return connection.isValid(1);
        } catch (SQLException e) {
            return false;
        }
    }
}
