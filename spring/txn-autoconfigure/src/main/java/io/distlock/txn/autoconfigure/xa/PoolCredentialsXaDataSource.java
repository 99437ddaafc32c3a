package io.distlock.txn.autoconfigure.xa;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.Credentials;
import io.distlock.txn.xa.DelegatingCommonDataSource;
import io.distlock.txn.xa.UnpooledXaDataSource;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** Logs in with the current credentials of a pool if it has a user name, and otherwise with those of the driver. Thread-safe. */
final class PoolCredentialsXaDataSource extends DelegatingCommonDataSource implements XADataSource {

    private final XADataSource target;
    private final HikariDataSource pool;

    PoolCredentialsXaDataSource(XADataSource target, HikariDataSource pool) {
        super(target);
        this.target = target;
        this.pool = pool;
    }

    /** The connections for the pool. Unwraps to the driver's data source. */
    DataSource unpooled() {
        DataSource withCredentials = new UnpooledXaDataSource(this);
        return new DelegatingDataSource(new UnpooledXaDataSource(target)) {
            @Override
            public Connection getConnection(String username, String password) throws SQLException {
                return withCredentials.getConnection();
            }
        };
    }

    @Override
    public XAConnection getXAConnection() throws SQLException {
        Credentials credentials = pool.getCredentialsProvider() == null
                ? pool.getCredentials()
                : pool.getCredentialsProvider().getCredentials();
        return credentials.getUsername() == null
                ? target.getXAConnection()
                : getXAConnection(credentials.getUsername(), credentials.getPassword());
    }

    @Override
    public XAConnection getXAConnection(String user, String password) throws SQLException {
        return target.getXAConnection(user, password);
    }
}
