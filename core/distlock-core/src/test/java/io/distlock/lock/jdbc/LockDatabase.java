package io.distlock.lock.jdbc;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.SQLExceptionOverride;
import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.DatabaseUrl;
import io.distlock.jdbc.SqlDialect;
import io.distlock.jdbc.SqlFailure;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;

/** A database with the table of locks, and a pool of connections to it as applications have one. Thread-safe. */
public record LockDatabase(HikariDataSource pool, Runnable stop) implements AutoCloseable {

    /** One in the memory of this JVM. */
    public static LockDatabase h2() {
        return open("jdbc:h2:mem:" + UUID.randomUUID(), () -> {});
    }

    /** A PostgreSQL, or what the build was asked to run on. */
    public static LockDatabase server() {
        return on(DatabaseServer.start());
    }

    /** Takes the server over, and closes it. */
    public static LockDatabase on(DatabaseServer server) {
        return open(server.jdbcUrl(), server::close);
    }

    static LockDatabase open(String url, Runnable stop) {
        LockDatabase database = new LockDatabase(pool(url), stop);
        database.createTable();
        return database;
    }

    /** A small pool, which fills itself only when it is used. */
    public static HikariDataSource pool(String url) {
        HikariConfig config = new HikariConfig();
        config.setDataSource(DatabaseUrl.dataSource(url));
        config.setMaximumPoolSize(10);
        config.setMinimumIdle(1);
        config.setIdleTimeout(10_000); // the minimum; tests that count sessions wait for spare ones to close
        config.setExceptionOverride(
                new SQLExceptionOverride() { // Hikari does not know how H2 says that a connection is gone
                    @java.lang.Override
                    public Override adjudicate(SQLException failure) {
                        return SqlFailure.of(failure) == SqlFailure.CONNECTION
                                ? Override.MUST_EVICT
                                : Override.CONTINUE_EVICT;
                    }
                });
        return new HikariDataSource(config);
    }

    public DataSource dataSource() {
        return pool;
    }

    private void createTable() {
        try (Connection connection = pool.getConnection()) {
            TableScript.of(SqlDialect.of(connection).platform()).run(connection);
        } catch (SQLException e) {
            throw new AssertionError("No table of locks", e);
        }
    }

    /** The time of the database, in its words. */
    public String nowMicros() {
        try (Connection connection = pool.getConnection()) {
            return SqlDialect.of(connection).nowMicros();
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    String platform() {
        try (Connection connection = pool.getConnection()) {
            return SqlDialect.of(connection).platform();
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    public void execute(String sql) {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        } catch (SQLException e) {
            throw new AssertionError(sql, e);
        }
    }

    /** The first column of all rows. */
    public List<String> query(String sql) {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            List<String> found = new ArrayList<>();
            while (row.next()) {
                found.add(row.getString(1));
            }
            return found;
        } catch (SQLException e) {
            throw new AssertionError(sql, e);
        }
    }

    @Override
    public void close() {
        pool.close();
        stop.run();
    }
}
