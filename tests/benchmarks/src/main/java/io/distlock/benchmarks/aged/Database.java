package io.distlock.benchmarks.aged;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.devservers.DatabaseServer;
import io.distlock.jdbc.SqlScript;
import io.distlock.txn.tcc.JdbcLocalTransactions;
import io.distlock.txn.tcc.LocalTransactions;
import io.distlock.txn.tcc.OutboxTable;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/** A connection pool on the server of one case. Thread-safe. */
final class Database implements AutoCloseable {

    private static final int CONNECTIONS = 20;

    private final HikariDataSource pool = new HikariDataSource();
    private final String platform;

    Database(DatabaseServer server) {
        platform = server.platform();
        pool.setDataSource(server.dataSource());
        pool.setMaximumPoolSize(CONNECTIONS);
    }

    /** Runs one of the library's schema scripts. */
    void create(String script) throws Exception {
        try (Connection connection = pool.getConnection()) {
            SqlScript.of(SqlScript.read(OutboxTable.class, "/io/distlock/txn/%s-%s.sql".formatted(script, platform)))
                    .run(connection);
        }
    }

    void execute(String sql) throws SQLException {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    long count(String table) throws SQLException {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT count(*) FROM " + table)) {
            return row.next() ? row.getLong(1) : 0;
        }
    }

    LocalTransactions transactions() {
        return new JdbcLocalTransactions(pool);
    }

    /** Commits each statement by itself, as the starter does for messages. */
    LocalTransactions singleStatements() {
        return new LocalTransactions() {
            @Override
            public <T extends @Nullable Object> T inTransaction(LocalWork<T> work) throws Exception {
                try (Connection connection = pool.getConnection()) {
                    return work.run(connection);
                }
            }
        };
    }

    @Override
    public void close() {
        pool.close();
    }
}
