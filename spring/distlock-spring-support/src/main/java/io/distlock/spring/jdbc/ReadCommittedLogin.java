package io.distlock.spring.jdbc;

import io.distlock.jdbc.DatabaseProduct;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.support.JdbcUtils;

/**
 * Sets new connections to READ COMMITTED, except on PostgreSQL: behind a transaction pooler, the setting would stay on a server session
 * and lower the isolation level of other clients. Thread-safe.
 */
final class ReadCommittedLogin extends DelegatingDataSource {

    ReadCommittedLogin(DataSource target) {
        super(target);
    }

    @Override
    public Connection getConnection() throws SQLException {
        return configure(super.getConnection());
    }

    @Override
    public Connection getConnection(String username, String password) throws SQLException {
        return configure(super.getConnection(username, password));
    }

    private static Connection configure(Connection connection) throws SQLException {
        try {
            if (!DatabaseProduct.POSTGRESQL.isBehind(connection)) {
                connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
            }
            return connection;
        } catch (SQLException | RuntimeException e) {
            JdbcUtils.closeConnection(connection);
            throw e;
        }
    }
}
