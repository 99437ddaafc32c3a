package io.distlock.devservers;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * One real MySQL or MariaDB on a free port of 127.0.0.1, with the settings that both have from the start.
 *
 * <p>Nothing is forced to the disk, which is safe against the death of processes but makes commits cheaper than in production. The data
 * go with {@link #close()} or with this JVM, however that ends.
 *
 * <p>Queries are thread-safe; all else is confined to one thread at a time.
 */
public final class MySqlNode implements DatabaseNode {

    private static final String HOST = "127.0.0.1";
    static final String USER = "distlock";
    private static final String DATABASE = "test";
    private static final String SESSIONS = "information_schema.processlist WHERE user = '" + USER + "'";
    private static final Duration START_LIMIT = Duration.ofSeconds(120);

    /** Initializing takes longer than most tests, so servers start from a copy. The originals go with this JVM. */
    private static final Map<MySqlProgram, ServerHome> ORIGINALS = new ConcurrentHashMap<>();

    private final ServerHome home;
    private final MySqlProgram program;
    private final Map<String, String> settings;
    private final int port;
    private volatile ServerProcess process;

    private MySqlNode(ServerHome home, MySqlProgram program, Map<String, String> settings, int port) {
        this.home = home;
        this.program = program;
        this.settings = settings;
        this.port = port;
        this.process = launch();
    }

    /**
     * Starts a server and returns when it takes connections.
     *
     * @throws DevServerException if it does not start; the message holds the end of its log
     */
    static MySqlNode start(Map<String, String> settings) {
        return start(MySqlProgram.find(System.getProperty(KIND, "mysql")), settings);
    }

    private static MySqlNode start(MySqlProgram program, Map<String, String> settings) {
        ServerHome home = ServerHome.create(program.kind());
        try {
            prepare(home, program);
            for (int attempt = 1; attempt <= FreePorts.ATTEMPTS_MAX; attempt++) {
                MySqlNode node = new MySqlNode(home, program, settings, FreePorts.next());
                if (node.awaitAnswer()) {
                    return node;
                }
            }
            throw new DevServerException(
                    "No free port for " + program + " after " + FreePorts.ATTEMPTS_MAX + " attempts");
        } catch (RuntimeException e) {
            home.abandon();
            throw e;
        }
    }

    /** Kills it, so that it has to repair its tables when it starts again. */
    @Override
    public void stop() {
        process.kill();
    }

    @Override
    public void restart() {
        Await.until(program.kind() + " is back on port " + port, START_LIMIT, () -> {
            process = launch();
            return awaitAnswer();
        });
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
        return "mysql";
    }

    /** Always {@code 127.0.0.1}. */
    @Override
    public String host() {
        return HOST;
    }

    /** The same for the whole life of this object. */
    @Override
    public int port() {
        return port;
    }

    @Override
    public String jdbcUrl() {
        return jdbcUrl(DATABASE);
    }

    @Override
    public void createDatabase(String name) {
        Sql.execute(dataSource(), "CREATE DATABASE `%s`".formatted(name));
    }

    @Override
    public long sessions() {
        return Sql.number(dataSource(), "SELECT COUNT(*) FROM " + SESSIONS);
    }

    @Override
    public long waitingSessions() {
        return Sql.number(
                dataSource(), "SELECT COUNT(*) FROM information_schema.innodb_trx WHERE trx_state = 'LOCK WAIT'");
    }

    @Override
    public long preparedTransactions() {
        return Sql.rows(dataSource(), "XA RECOVER");
    }

    @Override
    public void endSession(Connection connection) {
        Sql.execute(dataSource(), "KILL " + Sql.number(connection, "SELECT CONNECTION_ID()"));
    }

    @Override
    public void endSessions() {
        try (Connection connection = dataSource().getConnection();
                Statement statement = connection.createStatement()) {
            List<Long> others = new ArrayList<>();
            try (ResultSet row = statement.executeQuery("SELECT id FROM " + SESSIONS + " AND id <> CONNECTION_ID()")) {
                while (row.next()) {
                    others.add(row.getLong(1));
                }
            }
            for (long other : others) {
                statement.execute("KILL " + other);
            }
        } catch (SQLException e) {
            throw new DevServerException("Cannot end the sessions of " + program.kind(), e);
        }
    }

    /** Ends the server and removes its data; may be repeated. */
    @Override
    public void close() {
        try {
            process.kill();
        } finally {
            home.close();
        }
    }

    /** {@code distlock.dev-servers.database-driver=mysql} takes Connector/J for a MariaDB too, {@code mariadb} its driver for a MySQL. */
    @Override
    public String jdbcUrl(String database) {
        String driver = System.getProperty("distlock.dev-servers.database-driver", program.kind());
        return "jdbc:%s://%s:%d/%s?user=%s&sslMode=%s"
                .formatted(driver, HOST, port, database, USER, driver.equals("mysql") ? "DISABLED" : "disable");
    }

    private static void prepare(ServerHome home, MySqlProgram program) {
        home.copy(
                ORIGINALS.computeIfAbsent(program, MySqlNode::initialize).path().resolve("data"), "data");
        try {
            Files.deleteIfExists(home.path().resolve("data/auto.cnf")); // so that each MySQL generates its own UUID
            Files.writeString(
                    home.path().resolve("init.sql"),
                    """
                    CREATE USER IF NOT EXISTS '%1$s'@'%%';
                    GRANT ALL ON *.* TO '%1$s'@'%%' WITH GRANT OPTION;
                    CREATE DATABASE IF NOT EXISTS %2$s;
                    """
                            .formatted(USER, DATABASE));
        } catch (IOException e) {
            throw new DevServerException("Cannot prepare " + home.path(), e);
        }
    }

    private static ServerHome initialize(MySqlProgram program) {
        ServerHome home = ServerHome.create(program.kind());
        File log = home.path().resolve("initialize.log").toFile();
        List<String> command =
                new ArrayList<>(program.initialization(home.path().resolve("data")));
        command.addAll(asRoot());
        try {
            ProcessBuilder builder = new ProcessBuilder(command);
            // a server that starts removes what others have in a folder for temporary files that they share
            builder.environment().put("TMPDIR", home.path().toString());
            int exit = builder.redirectErrorStream(true)
                    .redirectOutput(log)
                    .start()
                    .onExit()
                    .join()
                    .exitValue();
            if (exit != 0) {
                throw new DevServerException(String.join(" ", command) + " failed:\n" + Files.readString(log.toPath()));
            }
            return home;
        } catch (IOException e) {
            throw new DevServerException("Cannot run " + command, e);
        }
    }

    private ServerProcess launch() {
        Map<String, String> all = new LinkedHashMap<>();
        all.put("datadir", home.path().resolve("data").toString());
        all.put("tmpdir", home.path().toString());
        all.put("socket", home.path().resolve("s").toString());
        all.put("pid-file", home.path().resolve("own").toString());
        all.put("init-file", home.path().resolve("init.sql").toString());
        all.put("bind-address", HOST);
        all.put("port", Integer.toString(port));
        all.put("skip-name-resolve", "ON");
        all.put("innodb-flush-method", "nosync");
        all.put("innodb-buffer-pool-size", "64M");
        if (!program.isMariaDb()) {
            all.put("mysqlx", "OFF");
        }
        settings.forEach((name, value) -> all.put(name.replace('_', '-'), value));
        List<String> command = new ArrayList<>(List.of(program.server().toString(), "--no-defaults"));
        all.forEach((name, value) -> command.add("--" + name + "=" + value));
        command.addAll(asRoot());
        return ServerProcess.start(home, command);
    }

    /** Both refuse to run as root unless they are told to. */
    private static List<String> asRoot() {
        return System.getProperty("user.name").equals("root") ? List.of("--user=root") : List.of();
    }

    /** Returns false where another attempt may help: somebody was faster to the port. */
    private boolean awaitAnswer() {
        try {
            Await.until(
                    program.kind() + " answers on port " + port,
                    START_LIMIT,
                    () -> !process.isAlive() || isAnswering());
        } catch (DevServerException e) {
            process.kill();
            throw new DevServerException(e.getMessage() + "\n" + process.logTail(), e);
        }
        if (process.isAlive()) {
            return true;
        }
        String log = process.logTail();
        if (log.contains("Address already in use") || log.contains("Do you already have another")) {
            return false;
        }
        throw new DevServerException(program.server() + " ended at once:\n" + log);
    }

    /** Asks for the folder too, because a faster neighbour on the same port would answer as well. */
    private boolean isAnswering() {
        try (Connection connection = dataSource().getConnection();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT @@datadir")) {
            return row.next() && Path.of(row.getString(1)).startsWith(home.path());
        } catch (SQLException e) {
            return false;
        }
    }
}
