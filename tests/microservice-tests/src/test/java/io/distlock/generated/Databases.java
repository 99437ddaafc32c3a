package io.distlock.generated;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.DatabaseUrl;
import io.distlock.generated.Options.Database;
import io.distlock.generated.Options.Ids;
import io.distlock.generated.Options.Item;
import io.distlock.generated.Options.Setting;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.TransactionState;
import org.springframework.jdbc.core.JdbcTemplate;

/** The databases and pools of one application, as an outside observer sees them. One thread at a time inspects them. */
final class Databases {

    static final String USER = sql("postgres", "");
    static final String VARIABLE = sql("coalesce(current_setting('app.tenant', true), '')", "coalesce(@tenant, '')");

    /** Each update appends its label, so that a lost one can be named. */
    private static final String HISTORY = "history VARCHAR(2000) DEFAULT ''";

    private final String prefix;
    private final Map<Database, HikariDataSource> pools = new EnumMap<>(Database.class);
    private final Map<Database, HikariDataSource> observers = new EnumMap<>(Database.class);
    private final Map<Database, String> cleanSessions = new EnumMap<>(Database.class);

    /** @param limitsLockWaits whether a statement that waits for its own request should fail, where distlock sets no limit */
    Databases(DatabaseServer server, String prefix, boolean limitsLockWaits) {
        this.prefix = prefix;
        for (Database database : Database.values()) {
            server.createDatabase(name(database));
            observers.put(database, connect(server.jdbcUrl(name(database)), 1));
            pools.put(database, connect(server.jdbcUrl(name(database)), 10));
            pool(database).setAutoCommit(database != Database.MANUAL);
            if (limitsLockWaits && database == Database.EAST) {
                limitLockWaits(server, database);
            }
            createTables(database);
            cleanSessions.put(database, sessions(pool(database), 1).get(0));
        }
    }

    /** On PostgreSQL, the database has the setting, because a pooler would leave a {@code SET} on an arbitrary session. */
    private void limitLockWaits(DatabaseServer server, Database database) {
        if (DatabaseServer.isPostgres()) {
            new JdbcTemplate(DatabaseUrl.dataSource(server.jdbcUrl()))
                    .execute("ALTER DATABASE %s SET lock_timeout = '1s'".formatted(name(database)));
        } else {
            pool(database).setConnectionInitSql("SET innodb_lock_wait_timeout = 1");
        }
    }

    static String sql(String postgres, String mysql) {
        return DatabaseServer.isPostgres() ? postgres : mysql;
    }

    /** The raw pool, which distlock has not proxied. */
    HikariDataSource pool(Database database) {
        return Objects.requireNonNull(pools.get(database));
    }

    String set(Setting setting, Database database) {
        return switch (setting) {
            case VARIABLE -> sql("SET app.tenant = ' of acme'", "SET @tenant = ' of acme'");
            case SCHEMA -> sql("SET search_path TO ", "USE ") + name(database) + "_acme";
            // The lock is per session, so that no program waits for it.
            case LOCK ->
                sql("SELECT pg_advisory_lock(pg_backend_pid())", "SELECT get_lock(concat(connection_id()), 0)");
        };
    }

    String reset(Setting setting, Database database) {
        return switch (setting) {
            case VARIABLE -> sql("RESET app.tenant", "SET @tenant = NULL");
            case SCHEMA -> sql("SET search_path TO public", "USE " + name(database));
            case LOCK ->
                sql("SELECT pg_advisory_unlock(pg_backend_pid())", "SELECT release_lock(concat(connection_id()))");
        };
    }

    boolean areIdle() {
        return pools.values().stream()
                        .allMatch(pool -> pool.getHikariPoolMXBean().getActiveConnections() == 0)
                && observer(Database.EAST)
                        .queryForList(sql("SELECT gid FROM pg_prepared_xacts", "XA RECOVER"))
                        .isEmpty();
    }

    /** Returns the label and location of each stored write, and restores the initial rows. */
    List<String> takeRows() {
        List<String> rows = new ArrayList<>();
        for (Database database : Database.values()) {
            StringJoiner query = new StringJoiner(" UNION ALL ");
            for (String table : List.of("stock", "account", "product")) {
                query.add("SELECT history, '%1$s', 'UPDATE %1$s SET history = DEFAULT' FROM %1$s WHERE history <> ''"
                        .formatted(table));
            }
            Stream.concat(tables(database).stream(), Stream.of("tag"))
                    .forEach(table -> query.add("SELECT name, '%1$s', 'DELETE FROM %1$s' FROM %1$s".formatted(table)));
            Set<String> restoring = new HashSet<>();
            observer(database).query(query.toString(), row -> {
                String table = row.getString(2).replace(name(database) + "_", "");
                Journal.labelsIn(row.getString(1))
                        .forEach(label -> rows.add("%s in %s at %s".formatted(label, table, database)));
                restoring.add(row.getString(3));
            });
            restoring.forEach(observer(database)::update);
        }
        return rows;
    }

    /** Describes the pooled sessions that differ from a new one, and evicts them. */
    List<String> takeDirtySessions() {
        List<String> dirty = new ArrayList<>();
        pools.forEach((database, pool) -> {
            List<String> sessions = sessions(pool, pool.getHikariPoolMXBean().getIdleConnections());
            sessions.removeIf(session -> session.equals(cleanSessions.get(database)));
            if (dirty.addAll(sessions)) {
                pool.getHikariPoolMXBean().softEvictConnections();
            }
        });
        return dirty;
    }

    void closeObservers() {
        observers.values().forEach(HikariDataSource::close);
    }

    private static List<String> sessions(DataSource pool, int count) {
        if (count == 0) {
            return new ArrayList<>();
        }
        try (Connection connection = pool.getConnection()) {
            List<String> sessions = sessions(pool, count - 1);
            sessions.add(describe(connection));
            return sessions;
        } catch (SQLException e) {
            return new ArrayList<>(List.of(e.toString()));
        }
    }

    private static String describe(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            if (!DatabaseServer.isPostgres()) {
                statement.execute("SET TRANSACTION READ WRITE"); // fails inside a transaction or branch
            } else if (connection.unwrap(BaseConnection.class).getTransactionState() != TransactionState.IDLE) {
                return "in a transaction";
            }
            String settings = sql(
                    "current_schema(), current_setting('lock_timeout'), current_setting('statement_timeout'), current_setting('transaction_isolation'),"
                            + " 'locks', (SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid())",
                    "database(), @@innodb_lock_wait_timeout, @@autocommit, 'locks', 1 - is_free_lock(concat(connection_id()))");
            try (ResultSet row =
                    statement.executeQuery("SELECT concat_ws(' ', %s, %s)".formatted(settings, VARIABLE))) {
                row.next();
                return "%s, auto-commit %s, read-only %s, network timeout %d"
                        .formatted(
                                row.getString(1),
                                connection.getAutoCommit(),
                                connection.isReadOnly(),
                                connection.getNetworkTimeout());
            }
        }
    }

    private void createTables(Database database) {
        JdbcTemplate jdbc = observer(database);
        jdbc.execute("CREATE SCHEMA " + name(database) + "_acme");
        for (String table : tables(database)) {
            String id = table.matches("by_(assigned|uuid)") ? "VARCHAR(36)" : sql("BIGSERIAL", "BIGINT AUTO_INCREMENT");
            jdbc.execute("CREATE TABLE %s (id %s PRIMARY KEY, name VARCHAR(60))".formatted(table, id));
        }
        jdbc.execute("CREATE TABLE stock (name VARCHAR(60) PRIMARY KEY, %s)".formatted(HISTORY));
        Stream.concat(Stream.of(Item.values()).map(Item::name), Stream.of("joined", Journal.INDEPENDENT, "taken"))
                .forEach(name -> jdbc.update("INSERT INTO stock (name) VALUES (?)", name));
        jdbc.execute("CREATE TABLE account (id INT PRIMARY KEY, home VARCHAR(60), %s)".formatted(HISTORY));
        jdbc.update("INSERT INTO account (id, home) VALUES (?, ?)", Entities.ID, database.name());
        jdbc.execute("CREATE TABLE product (id INT PRIMARY KEY, %s)".formatted(HISTORY));
        jdbc.update("INSERT INTO product (id) VALUES (?)", Entities.ID);
        jdbc.execute("CREATE TABLE tag (product_id INT, name VARCHAR(60))");
        jdbc.execute("CREATE TABLE country (id INT PRIMARY KEY)");
        jdbc.update("INSERT INTO country VALUES (?)", Entities.ID);
        jdbc.execute("CREATE TABLE country_language (country_id INT, name VARCHAR(60))");
        jdbc.update("INSERT INTO country_language VALUES (?, 'English')", Entities.ID);
        jdbc.execute("CREATE TABLE table_ids (sequence_name VARCHAR(60) PRIMARY KEY, next_val BIGINT)");
        jdbc.execute("INSERT INTO table_ids VALUES ('by_table', 10)");
        for (String name : List.of("auto_ids", "sequence_ids", "bean_numbers", "own_numbers")) {
            jdbc.execute(
                    DatabaseServer.isPostgres() || (DatabaseServer.isMariaDb() && name.endsWith("_ids"))
                            ? "CREATE SEQUENCE %s START WITH 10 INCREMENT BY %d"
                                    .formatted(name, Entities.ALLOCATION_SIZE)
                            : "CREATE TABLE %s (next_val BIGINT) SELECT 10 AS next_val".formatted(name));
        }
    }

    private List<String> tables(Database database) {
        return Stream.concat(
                        Stream.of("note", name(database) + "_acme.note"),
                        Stream.of(Ids.values()).map(ids -> "by_" + ids.name().toLowerCase(Locale.ROOT)))
                .toList();
    }

    private String name(Database database) {
        return prefix + "_" + database.name().toLowerCase(Locale.ROOT);
    }

    private JdbcTemplate observer(Database database) {
        return new JdbcTemplate(Objects.requireNonNull(observers.get(database)));
    }

    private static HikariDataSource connect(String url, int size) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setUsername(USER.isEmpty() ? null : USER);
        pool.setMaximumPoolSize(size);
        pool.setMinimumIdle(0);
        return pool;
    }
}
