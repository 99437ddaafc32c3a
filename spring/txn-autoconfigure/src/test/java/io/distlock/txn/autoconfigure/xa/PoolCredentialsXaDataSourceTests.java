package io.distlock.txn.autoconfigure.xa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.Credentials;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.UUID;
import javax.sql.XADataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;

class PoolCredentialsXaDataSourceTests {

    @Test
    void poolAndRecoveryFollowRotatedCredentials() throws SQLException {
        JdbcDataSource driver = new JdbcDataSource();
        driver.setURL("jdbc:h2:mem:" + UUID.randomUUID());
        driver.setUser("sa");
        driver.setPassword("first");
        try (HikariDataSource pool = new HikariDataSource()) {
            PoolCredentialsXaDataSource database = new PoolCredentialsXaDataSource(driver, pool);
            pool.setDataSource(database.unpooled());
            pool.setMinimumIdle(0);
            try (Connection first = pool.getConnection();
                    Statement statement = first.createStatement()) {
                statement.execute("SET PASSWORD 'second'");

                pool.getHikariConfigMXBean().setCredentials(Credentials.of("sa", "second"));

                assertThatCode(() -> pool.getConnection().close()).doesNotThrowAnyException();
                assertThatCode(() -> database.getXAConnection().close()).doesNotThrowAnyException();
                assertThat(pool.unwrap(XADataSource.class)).isSameAs(driver);
            }
        }
    }
}
