package io.distlock.neighbours;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.devservers.DatabaseServer;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.TransactionEngineCustomizer;
import io.distlock.txn.spi.OnePhaseParticipant;
import io.distlock.txn.spi.TransactionParticipant;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Set;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.flyway.autoconfigure.FlywayMigrationStrategy;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.core.JdbcTemplate;

/** An initiator with its own log stops between its decision and phase two, and returns with a migration that has a lock timeout. */
@Tag("database")
class MigrationAfterCrashIT {

    private static DatabaseServer server;

    @BeforeAll
    static void start() {
        server = DatabaseServer.start(
                DatabaseServer.isPostgres() ? Map.of("max_prepared_transactions", "10") : Map.of());
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void flywayFollowsTheRecovery() {
        FlywayMigrationStrategy alter =
                flyway -> new JdbcTemplate(flyway.getConfiguration().getDataSource())
                        .execute("ALTER TABLE purchase ADD COLUMN note INT");

        crashed("flyway")
                .withPropertyValues("spring.flyway.enabled=true")
                .withBean(FlywayMigrationStrategy.class, () -> alter)
                .run(context -> assertMigrated(context.getBean(JdbcTemplate.class)));
    }

    @Test
    void liquibaseFollowsTheRecovery() {
        crashed("liquibase")
                .withPropertyValues(
                        "spring.liquibase.enabled=true",
                        "spring.liquibase.analytics-enabled=false",
                        "spring.liquibase.change-log=classpath:alter-purchase.sql")
                .run(context -> assertMigrated(context.getBean(JdbcTemplate.class)));
    }

    private static void assertMigrated(JdbcTemplate jdbc) {
        assertThat(jdbc.queryForList("SELECT id FROM purchase WHERE note IS NULL", Integer.class))
                .containsExactly(1);
    }

    /** Leaves a prepared branch with a recorded commit, and returns the application. */
    private static ApplicationContextRunner crashed(String database) {
        server.createDatabase(database);
        ApplicationContextRunner application = JdbcApplication.runner()
                .withPropertyValues(
                        "spring.application.name=" + database,
                        "distlock.store=memory",
                        "distlock.txn.services=" + database,
                        "distlock.txn.secret=a-secret-for-tests-of-32-bytes-or-more",
                        "distlock.txn.xa.carry-decisions=false",
                        "distlock.txn.completion-timeout=100ms",
                        "distlock.txn.shutdown-timeout=100ms")
                .withBean(
                        "dataSource",
                        HikariDataSource.class,
                        () -> pool(database),
                        definition -> definition.setPrimary(true))
                .withBean("second", HikariDataSource.class, () -> pool(database));
        application.withBean(FailingCommits.class).run(context -> {
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
            jdbc.execute("CREATE TABLE purchase (id INT)");
            jdbc.execute("CREATE TABLE payment (id INT)");
            context.getBean(TransactionCoordinator.class)
                    .execute(
                            TransactionOptions.of("purchase"),
                            () -> jdbc.update("INSERT INTO purchase VALUES (1)")
                                    + new JdbcTemplate(context.getBean("second", DataSource.class))
                                            .update("INSERT INTO payment VALUES (1)"));
        });
        assertThat(server.preparedTransactions()).isGreaterThanOrEqualTo(2);
        return application;
    }

    private static HikariDataSource pool(String database) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(server.jdbcUrl(database));
        pool.setUsername(DatabaseServer.isPostgres() ? "postgres" : null);
        pool.setMinimumIdle(1);
        pool.setConnectionInitSql(
                DatabaseServer.isPostgres() ? "SET lock_timeout = '5s'" : "SET lock_wait_timeout = 5");
        return pool;
    }

    static class FailingCommits implements TransactionEngineCustomizer {

        @Override
        public TransactionParticipant participant(String log, TransactionParticipant participant) {
            Class<?> type = participant instanceof OnePhaseParticipant
                    ? OnePhaseParticipant.class
                    : TransactionParticipant.class;
            return (TransactionParticipant)
                    Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                        if (Set.of("commit", "obey").contains(method.getName())) {
                            throw new IOException("Connection lost");
                        }
                        return method.invoke(participant, arguments);
                    });
        }
    }
}
