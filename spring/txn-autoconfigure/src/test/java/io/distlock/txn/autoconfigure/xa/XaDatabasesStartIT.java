package io.distlock.txn.autoconfigure.xa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.DatabaseUrl;
import io.distlock.diagnostics.catalog.DatabaseProblem;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.advice.DistributedTransactionAdviceAutoConfiguration;
import io.distlock.txn.xa.UnpooledXaDataSource;
import java.util.Map;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.XADataSourceWrapper;
import org.springframework.boot.jdbc.autoconfigure.XADataSourceAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** An application with two databases on a real server, both of which prepare. */
@Tag("database")
class XaDatabasesStartIT {

    @Test
    void startsAndWorksInBothOrInNeither() {
        try (DatabaseServer server = DatabaseServer.start()) {
            server.createDatabase("orders");
            server.createDatabase("billing");
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(
                            DistributedTransactionAutoConfiguration.class,
                            DistributedTransactionAdviceAutoConfiguration.class,
                            DistributedTransactionXaAutoConfiguration.class,
                            DistributedTransactionXaJdbcAutoConfiguration.class))
                    .withBean(DatabaseServer.class, () -> server, definition -> definition.setDestroyMethodName(""))
                    .withUserConfiguration(TwoDatabases.class)
                    .withPropertyValues(
                            "distlock.txn.xa.enabled=true",
                            "distlock.txn.log.type=memory",
                            "distlock.txn.log.memory.allowed=true")
                    .run(context -> {
                        JdbcTemplate orders = new JdbcTemplate(context.getBean("orders", DataSource.class));
                        JdbcTemplate billing = new JdbcTemplate(context.getBean("billing", DataSource.class));
                        orders.execute("CREATE TABLE entry (id INT)");
                        billing.execute("CREATE TABLE entry (id INT)");
                        TransactionTemplate transaction =
                                new TransactionTemplate(context.getBean(PlatformTransactionManager.class));

                        transaction.executeWithoutResult(status -> insert(orders, billing));
                        assertThatExceptionOfType(IllegalStateException.class)
                                .isThrownBy(() -> transaction.executeWithoutResult(status -> {
                                    insert(orders, billing);
                                    throw new IllegalStateException("on purpose");
                                }));

                        assertThat(count(orders)).isEqualTo(1);
                        assertThat(count(billing)).isEqualTo(1);
                        assertThat(server.preparedTransactions()).isZero();
                    });
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void databaseThatOnlyHoldsBranchesIsCheckedForDurability(CapturedOutput output) {
        try (DatabaseServer server = DatabaseServer.start(
                DatabaseServer.isPostgres() ? Map.of() : Map.of("innodb_flush_log_at_trx_commit", "2"))) {
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(
                            DistributedTransactionAutoConfiguration.class,
                            DistributedTransactionXaAutoConfiguration.class,
                            DistributedTransactionXaJdbcAutoConfiguration.class,
                            XADataSourceAutoConfiguration.class))
                    .withPropertyValues(
                            "distlock.txn.xa.enabled=true",
                            "distlock.txn.log.type=memory",
                            "distlock.txn.log.memory.allowed=true",
                            "spring.datasource.url=" + server.jdbcUrl())
                    .run(context -> assertThat(context).hasNotFailed());

            assertThat(output.getAll().lines())
                    .filteredOn(line -> line.contains(DatabaseProblem.UNFLUSHED_COMMITS.tag()))
                    .hasSize(DatabaseServer.isPostgres() ? 0 : 1)
                    .allMatch(line -> line.contains("innodb_flush_log_at_trx_commit is 2"));
        }
    }

    @Test
    void driverPropertiesOfThePoolApplyToItsConnectionsAndToThoseOfRecovery() {
        try (DatabaseServer server = DatabaseServer.start()) {
            server.createDatabase("orders");
            String url = server.jdbcUrl("orders");
            boolean isPostgres = url.startsWith("jdbc:postgresql:");
            String property = isPostgres
                    ? "ApplicationName=from-the-pool"
                    : "sessionVariables=time_zone='+07:00',lock_wait_timeout=7";
            String query =
                    isPostgres ? "SHOW application_name" : "SELECT CONCAT(@@lock_wait_timeout, 's', @@time_zone)";
            String expected = isPostgres ? "from-the-pool" : "7s+07:00";
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(
                            DistributedTransactionAutoConfiguration.class,
                            DistributedTransactionXaAutoConfiguration.class,
                            DistributedTransactionXaJdbcAutoConfiguration.class,
                            XADataSourceAutoConfiguration.class))
                    .withPropertyValues(
                            "distlock.txn.xa.enabled=true",
                            "distlock.txn.log.type=memory",
                            "distlock.txn.log.memory.allowed=true",
                            "spring.datasource.url=" + url,
                            "spring.datasource.username=" + (isPostgres ? "postgres" : ""), // otherwise in the URL
                            "spring.datasource.hikari.data-source-properties." + property)
                    .run(context -> {
                        DataSource pool = context.getBean(DataSource.class);
                        assertThat(new JdbcTemplate(pool).queryForObject(query, String.class))
                                .isEqualTo(expected);

                        DataSource driver = new UnpooledXaDataSource(pool.unwrap(XADataSource.class));
                        assertThat(new JdbcTemplate(driver).queryForObject(query, String.class))
                                .isEqualTo(expected);
                    });
        }
    }

    private static void insert(JdbcTemplate orders, JdbcTemplate billing) {
        orders.update("INSERT INTO entry VALUES (1)");
        billing.update("INSERT INTO entry VALUES (1)");
    }

    private static long count(JdbcTemplate database) {
        return database.queryForObject("SELECT COUNT(*) FROM entry", Long.class);
    }

    @Configuration(proxyBeanMethods = false)
    static class TwoDatabases {

        @Bean
        DataSource orders(XADataSourceWrapper wrapper, DatabaseServer server) throws Exception {
            return wrapper.wrapDataSource(DatabaseUrl.xaDataSource(server.jdbcUrl("orders")));
        }

        @Bean
        DataSource billing(XADataSourceWrapper wrapper, DatabaseServer server) throws Exception {
            return wrapper.wrapDataSource(DatabaseUrl.xaDataSource(server.jdbcUrl("billing")));
        }
    }
}
