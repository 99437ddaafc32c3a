package io.distlock.devservers;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import javax.sql.DataSource;
import org.h2.engine.Database;
import org.h2.engine.SessionLocal;
import org.h2.jdbc.JdbcConnection;
import org.h2.tools.Server;

/** One H2 on a free port of 127.0.0.1. Queries are thread-safe; all else is confined to one thread at a time. */
final class H2Node implements DatabaseNode {

    private static final String HOST = "127.0.0.1";
    private static final Duration START_LIMIT = Duration.ofSeconds(60);

    private final ServerHome home;
    private final int serverPort;
    private final TcpProxy clients;
    private Server server;

    private H2Node(ServerHome home, int serverPort) throws SQLException {
        this.home = home;
        this.serverPort = serverPort;
        this.server = launch();
        this.clients = TcpProxy.start(HOST, serverPort);
    }

    static H2Node start() {
        DevServerException last = new DevServerException("not tried");
        for (int attempt = 1; attempt <= FreePorts.ATTEMPTS_MAX; attempt++) {
            ServerHome home = ServerHome.create("h2");
            try {
                return new H2Node(home, FreePorts.next());
            } catch (SQLException e) {
                last = new DevServerException("H2 did not start", e);
                home.close();
            }
        }
        throw last;
    }

    private Server launch() throws SQLException {
        return Server.createTcpServer(
                        "-tcpPort",
                        Integer.toString(serverPort),
                        "-baseDir",
                        home.path().resolve("data").toString(),
                        "-ifNotExists")
                .start();
    }

    /**
     * Disconnects the clients first, so that each session ends on its own thread. H2's server would close them in the middle of a statement,
     * which corrupts the counters of its store. Then shuts the database down gracefully, because H2 does not guarantee that commits survive a crash.
     */
    @Override
    public void stop() {
        clients.partition();
        try {
            DataSource files = DatabaseUrl.dataSource("jdbc:h2:" + home.path().resolve("data/test"));
            JdbcConnection last = (JdbcConnection) files.getConnection();
            Database database = ((SessionLocal) last.getSession()).getDatabase();
            Await.until("the sessions of H2 have ended", START_LIMIT, () -> database.getSessionCount() == 1);
            server.stop();
            try (last;
                    Statement statement = last.createStatement()) {
                statement.execute("SHUTDOWN");
            }
        } catch (SQLException e) {
            throw new DevServerException("H2 did not stop", e);
        }
    }

    @Override
    public void restart() {
        Await.until("H2 is back on port " + serverPort, START_LIMIT, () -> {
            try {
                server = launch();
                return true;
            } catch (SQLException e) {
                return false;
            }
        });
        clients.heal();
    }

    @Override
    public void copyData() {
        home.copy("data", "copy");
    }

    @Override
    public void returnToCopy() {
        home.copy("copy", "data");
    }

    @Override
    public String platform() {
        return "h2";
    }

    @Override
    public String host() {
        return HOST;
    }

    @Override
    public int port() {
        return clients.port();
    }

    @Override
    public String jdbcUrl() {
        return jdbcUrl("test");
    }

    /** Of a database that stays open when its last session has ended, as one of another kind does. */
    @Override
    public String jdbcUrl(String database) {
        return "jdbc:h2:tcp://%s:%d/./%s;DB_CLOSE_DELAY=-1".formatted(HOST, port(), database);
    }

    /** Nothing to do: it is there as soon as somebody connects to it. */
    @Override
    public void createDatabase(String name) {}

    @Override
    public long sessions() {
        return Sql.number(dataSource(), "SELECT COUNT(*) FROM INFORMATION_SCHEMA.SESSIONS");
    }

    @Override
    public long waitingSessions() {
        return Sql.number(
                dataSource(), "SELECT COUNT(*) FROM INFORMATION_SCHEMA.SESSIONS WHERE BLOCKER_ID IS NOT NULL");
    }

    @Override
    public long preparedTransactions() {
        return Sql.number(dataSource(), "SELECT COUNT(*) FROM INFORMATION_SCHEMA.IN_DOUBT");
    }

    @Override
    public void endSession(Connection connection) {
        long session = Sql.number(connection, "SELECT SESSION_ID()");
        Sql.execute(dataSource(), "CALL ABORT_SESSION(" + session + ")");
    }

    @Override
    public void endSessions() {
        Sql.execute(
                dataSource(),
                "SELECT ABORT_SESSION(SESSION_ID) FROM INFORMATION_SCHEMA.SESSIONS WHERE SESSION_ID <> SESSION_ID()");
    }

    @Override
    public void close() {
        try {
            stop();
        } finally {
            clients.close();
            home.close();
        }
    }
}
