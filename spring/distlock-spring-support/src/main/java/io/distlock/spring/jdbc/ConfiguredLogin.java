package io.distlock.spring.jdbc;

import io.distlock.jdbc.DatabaseProduct;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.time.Duration;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.support.JdbcUtils;

/** Applies a setting to new connections, and closes them if that fails. Thread-safe. */
final class ConfiguredLogin extends DelegatingDataSource {

    private interface Setting {
        void apply(Connection connection) throws SQLException;
    }

    private final Setting setting;

    private ConfiguredLogin(DataSource target, Setting setting) {
        super(target);
        this.setting = setting;
    }

    /**
     * Sets new connections to READ COMMITTED, except on PostgreSQL: behind a transaction pooler, the setting would stay on a server session
     * and lower the isolation level of other clients.
     */
    static DataSource readCommitted(DataSource target) {
        return new ConfiguredLogin(target, connection -> {
            if (!DatabaseProduct.POSTGRESQL.isBehind(connection)) {
                connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
            }
        });
    }

    /** Gives new connections a network timeout, unless they have one. */
    static DataSource networkTimeout(DataSource target, Duration timeout) {
        return new ConfiguredLogin(target, connection -> {
            try {
                if (connection.getNetworkTimeout() == 0) {
                    connection.setNetworkTimeout(Runnable::run, (int) Math.min(Integer.MAX_VALUE, timeout.toMillis()));
                }
            } catch (SQLFeatureNotSupportedException noTimeouts) {
                // The connection works without one.
            }
        });
    }

    @Override
    public Connection getConnection() throws SQLException {
        return configure(super.getConnection());
    }

    @Override
    public Connection getConnection(String username, String password) throws SQLException {
        return configure(super.getConnection(username, password));
    }

    private Connection configure(Connection connection) throws SQLException {
        try {
            setting.apply(connection);
            return connection;
        } catch (SQLException | RuntimeException e) {
            JdbcUtils.closeConnection(connection);
            throw e;
        }
    }
}
