package io.distlock.spring.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.RETURNS_MOCKS;
import static org.mockito.Mockito.mock;

import com.alibaba.druid.pool.DruidDataSource;
import com.zaxxer.hikari.HikariDataSource;
import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.TcpProxy;
import io.distlock.devservers.TestTimeout;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;

class ReservedPoolIT {

    private static DatabaseServer server;

    @BeforeAll
    static void startDatabase() {
        server = DatabaseServer.start();
    }

    @AfterAll
    static void stopDatabase() {
        server.close();
    }

    /** Behind a transaction pooler, a session setting would apply to the transactions of other clients. */
    @Test
    void changesNoSessionSettingOnPostgres() {
        server.createDatabase("strict");
        new JdbcTemplate(server.dataSource())
                .execute("ALTER DATABASE strict SET default_transaction_isolation = 'serializable'");
        DataSource driver = DatabaseUrl.dataSource(server.jdbcUrl("strict"));
        try (HikariDataSource application = new HikariDataSource()) {
            application.setDataSource(driver);
            try (ReservedPool reserved =
                    ReservedPool.like(application, "test", 2, TestTimeout.LIMIT).orElseThrow()) {

                assertThat(sessionSettings(reserved.dataSource())).isEqualTo(sessionSettings(driver));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"'', 20000", "?socketTimeout=90, 90000"})
    void networkTimeoutAppliesUnlessTheDriverHasOne(String parameters, int millis) throws SQLException {
        DataSource driver = DatabaseUrl.dataSource(server.jdbcUrl() + parameters);
        try (ReservedPool reserved = ReservedPool.over(driver, "test", 1, TestTimeout.LIMIT)
                        .orElseThrow()
                        .withNetworkTimeout(Duration.ofSeconds(20));
                Connection connection = reserved.dataSource().getConnection()) {

            assertThat(connection.getNetworkTimeout()).isEqualTo(millis);
        }
    }

    @Test
    void poolOfAMySqlDataSourceClassIsReadCommitted() throws SQLException {
        try (HikariDataSource application = new HikariDataSource()) {
            application.setDataSourceClassName("com.mysql.cj.jdbc.MysqlDataSource");
            try (ReservedPool reserved =
                    ReservedPool.like(application, "test", 2, TestTimeout.LIMIT).orElseThrow()) {

                assertThat(reserved.dataSource().unwrap(HikariDataSource.class).getTransactionIsolation())
                        .isEqualTo("TRANSACTION_READ_COMMITTED");
            }
        }
    }

    @Test
    void firstUseNeedsOneLoginAndIdleConnectionsMayStillClose() throws SQLException {
        AtomicInteger logins = new AtomicInteger();
        DataSource counting = new DelegatingDataSource(server.dataSource()) {
            @Override
            public Connection getConnection() throws SQLException {
                logins.incrementAndGet();
                return super.getConnection();
            }
        };
        try (ReservedPool reserved =
                ReservedPool.over(counting, "test", 1, TestTimeout.LIMIT).orElseThrow()) {
            reserved.dataSource().getConnection().close();

            assertThat(logins).hasValue(1);
            assertThat(reserved.dataSource().unwrap(HikariDataSource.class).getMinimumIdle())
                    .isZero();
        }
    }

    @Test
    void spareIsOpenedInTheBackgroundAndNotReplacedAfterADisconnect() throws SQLException {
        try (ReservedPool reserved = ReservedPool.over(server.dataSource(), "test", 2, TestTimeout.LIMIT)
                        .orElseThrow()
                        .withHousekeeper(mock(ScheduledExecutorService.class, RETURNS_MOCKS));
                Connection busy = reserved.dataSource().getConnection()) {
            HikariDataSource pool = reserved.dataSource().unwrap(HikariDataSource.class);

            assertThat(reserved.requestSpare()).isZero();
            await().atMost(TestTimeout.LIMIT)
                    .until(() -> pool.getHikariPoolMXBean().getIdleConnections() == 1);
            assertThat(reserved.requestSpare()).isOne();

            reserved.disconnect();
            assertThat(pool.getMinimumIdle()).isZero();
        }
    }

    @Test
    void laterLoginsMayTakeMostOfTheTimeout() throws SQLException {
        try (ReservedPool reserved = ReservedPool.over(server.dataSource(), "test", 2, Duration.ofSeconds(5))
                .orElseThrow()) {

            assertThat(reserved.dataSource().unwrap(HikariDataSource.class).getConnectionTimeout())
                    .isEqualTo(4000);
        }
    }

    @Test
    void connectionsLiveNoLongerThanThoseOfDruid() {
        try (DruidDataSource application = new DruidDataSource()) {
            application.setUrl(server.jdbcUrl());
            application.setUsername("postgres");
            application.setPhyTimeoutMillis(1000);
            try (ReservedPool reserved =
                    ReservedPool.like(application, "test", 1, TestTimeout.LIMIT).orElseThrow()) {

                awaitAnotherSession(reserved);
            }
        }
    }

    @Test
    void connectionsFollowALifetimeThatChangesAtRuntime() throws SQLException {
        try (HikariDataSource application = new HikariDataSource()) {
            application.setDataSource(server.dataSource());
            try (ReservedPool reserved =
                    ReservedPool.like(application, "test", 1, TestTimeout.LIMIT).orElseThrow()) {
                application.getConnection().close();

                application.getHikariConfigMXBean().setMaxLifetime(1000);

                awaitAnotherSession(reserved);
            }
        }
    }

    @Test
    void writeThatAReadOnlyServerRejectsReplacesAllConnections() throws SQLException {
        try (DatabaseServer former = DatabaseServer.start(Map.of("default_transaction_read_only", "on"));
                TcpProxy address = TcpProxy.start(former.host(), former.port());
                ReservedPool reserved = ReservedPool.over(
                                DatabaseUrl.dataSource(former.jdbcUrl(address)), "test", 2, TestTimeout.LIMIT)
                        .orElseThrow()) {
            JdbcTemplate jdbc = new JdbcTemplate(reserved.dataSource());
            Connection first = reserved.dataSource().getConnection();
            reserved.dataSource().getConnection().close();
            first.close();
            address.redirect(server.host(), server.port());

            assertThatException()
                    .isThrownBy(() -> jdbc.execute("CREATE TABLE moved (id int)"))
                    .withStackTraceContaining("read-only");

            assertThatNoException().isThrownBy(() -> jdbc.execute("CREATE TABLE moved (id int)"));
        }
    }

    private static void awaitAnotherSession(ReservedPool reserved) {
        JdbcTemplate jdbc = new JdbcTemplate(reserved.dataSource());
        Map<String, Object> first = jdbc.queryForMap("SELECT pg_backend_pid()");
        await().atMost(TestTimeout.LIMIT).until(() -> !first.equals(jdbc.queryForMap("SELECT pg_backend_pid()")));
    }

    private static List<String> sessionSettings(DataSource dataSource) {
        return new JdbcTemplate(dataSource)
                .queryForList(
                        "SELECT name || '=' || setting FROM pg_settings WHERE source = 'session' ORDER BY name",
                        String.class);
    }
}
