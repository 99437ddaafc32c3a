package io.distlock.neighbours.differential;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.devservers.DatabaseServer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.TransactionState;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

/** Two databases with a table of notes, as an outside observer sees them. */
final class Databases implements AutoCloseable {

    private static final String SEED = "seed=old";

    private final DatabaseServer server = DatabaseServer.start();
    private final HikariDataSource main = create(Stacks.MAIN);
    private final HikariDataSource second = create(Stacks.SECOND);

    Databases() {
        new ResourceDatabasePopulator(
                        new ClassPathResource("org/springframework/batch/core/schema-" + server.platform() + ".sql"))
                .execute(main);
    }

    Stacks.Urls urls() {
        return new Stacks.Urls(main.getJdbcUrl(), second.getJdbcUrl());
    }

    /** Returns the new and changed rows, and restores the initial ones. */
    List<String> takeRows() {
        List<String> rows = new ArrayList<>(takeRows(main));
        takeRows(second).forEach(row -> rows.add(row + " in " + Stacks.SECOND));
        return rows;
    }

    long preparedTransactions() {
        return server.preparedTransactions();
    }

    /** Borrows the whole pool, which fails if a connection has not returned, and describes each session. */
    static List<String> sessionsOf(DataSource pool) {
        List<String> sessions = new ArrayList<>();
        try {
            describeRemaining(pool, sessions);
            return sessions;
        } catch (SQLException e) {
            throw new AssertionError("A connection is missing from the pool, or is in a transaction", e);
        }
    }

    @Override
    public void close() {
        main.close();
        second.close();
        server.close();
    }

    private static void describeRemaining(DataSource pool, List<String> sessions) throws SQLException {
        if (sessions.size() < Stacks.POOL_SIZE) {
            try (Connection pooled = pool.getConnection()) {
                sessions.add(
                        describe(pooled.unwrap(RecordingDriver.Physical.class).connection()));
                describeRemaining(pool, sessions);
            }
        }
    }

    private static String describe(Connection physical) throws SQLException {
        try (Statement statement = physical.createStatement()) {
            if (DatabaseServer.isPostgres()) {
                assertThat(physical.unwrap(BaseConnection.class).getTransactionState())
                        .isEqualTo(TransactionState.IDLE);
            } else {
                statement.execute("SET TRANSACTION READ WRITE"); // fails inside a transaction or branch
            }
            String settings = DatabaseServer.isPostgres()
                    ? "current_setting('lock_timeout'), current_setting('statement_timeout'), current_schema()"
                    : "@@innodb_lock_wait_timeout, @@autocommit, database()";
            String description;
            try (ResultSet row = statement.executeQuery("SELECT concat_ws(' ', " + settings + ")")) {
                row.next();
                description = "%s, auto-commit %s, read-only %s, isolation %d, network timeout %d"
                        .formatted(
                                row.getString(1),
                                physical.getAutoCommit(),
                                physical.isReadOnly(),
                                physical.getTransactionIsolation(),
                                physical.getNetworkTimeout());
            }
            if (!physical.getAutoCommit()) {
                physical.rollback();
            }
            return description;
        }
    }

    private static List<String> takeRows(DataSource database) {
        JdbcTemplate jdbc = new JdbcTemplate(database);
        List<String> rows =
                new ArrayList<>(jdbc.queryForList("SELECT concat(name, '=', body) FROM note ORDER BY 1", String.class));
        if (rows.stream().noneMatch(row -> row.startsWith("seed="))) {
            rows.add("seed is deleted");
        }
        rows.remove(SEED);
        if (!rows.isEmpty()) {
            jdbc.update("DELETE FROM note");
            jdbc.update("INSERT INTO note VALUES ('seed', 'old')");
        }
        return rows;
    }

    private HikariDataSource create(String name) {
        server.createDatabase(name);
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(server.jdbcUrl(name));
        pool.setUsername(Stacks.USER);
        pool.setMaximumPoolSize(1);
        JdbcTemplate jdbc = new JdbcTemplate(pool);
        jdbc.execute("CREATE TABLE note (name VARCHAR(60) PRIMARY KEY, body VARCHAR(60))");
        jdbc.update("INSERT INTO note VALUES ('seed', 'old')");
        return pool;
    }
}
