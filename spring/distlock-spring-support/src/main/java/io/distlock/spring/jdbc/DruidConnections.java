package io.distlock.spring.jdbc;

import com.alibaba.druid.pool.DruidDataSource;
import com.alibaba.druid.pool.DruidDataSourceMBean;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.boot.jdbc.DataSourceUnwrapper;
import org.springframework.jdbc.datasource.AbstractDataSource;

/**
 * Unpooled connections that a Druid pool opens with its current credentials, filters and initial statements. A clone of the pool would keep the old
 * password, and would initialize and destroy the shared filters a second time. Only loaded if Druid is present. Thread-safe.
 */
final class DruidConnections extends AbstractDataSource {

    private final DruidDataSource pool;

    private DruidConnections(DruidDataSource pool) {
        this.pool = pool;
    }

    static Optional<DruidConnections> of(DataSource dataSource) {
        return Optional.ofNullable(
                        DataSourceUnwrapper.unwrap(dataSource, DruidDataSourceMBean.class, DruidDataSource.class))
                .map(DruidConnections::new);
    }

    /** Returns the age at which the pool closes a connection; not positive if it does not. */
    long lifetimeMillis() {
        return pool.getPhyTimeoutMillis();
    }

    @Override
    public Connection getConnection() throws SQLException {
        pool.init();
        Connection connection = pool.createPhysicalConnection().getPhysicalConnection();
        try {
            connection.setAutoCommit(true); // commits the initial statements, so that other settings can be changed
            return connection;
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    @Override
    public Connection getConnection(String username, String password) throws SQLException {
        throw new SQLFeatureNotSupportedException("The Druid pool provides the credentials");
    }
}
