package io.distlock.neighbours;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.lock.LockHandle;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.flyway.autoconfigure.FlywayMigrationStrategy;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Database initializers run before the starters create or use their tables. Flyway rejects a schema that already has tables, and the
 * Liquibase changelog records the ones that it finds.
 */
@Tag("slow")
class DatabaseInitializationTests {

    private final ApplicationContextRunner runner = JdbcApplication.runner()
            .withPropertyValues("spring.flyway.enabled=true", "spring.datasource.generate-unique-name=true");

    private final ApplicationContextRunner liquibase = runner.withPropertyValues(
            "spring.flyway.enabled=false",
            "spring.liquibase.enabled=true",
            "spring.liquibase.analytics-enabled=false",
            "spring.liquibase.change-log=classpath:changelog.sql");

    @Test
    void lockDuringBeanInitializationFollowsFlyway() {
        runner.withBean(EarlyLock.class).run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void transactionDuringBeanInitializationFollowsFlyway() {
        runner.withPropertyValues("distlock.store=memory")
                .withBean(JdbcApplication.Stock.class)
                .withBean(JdbcApplication.Shop.class)
                .withBean(EarlyPurchase.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void migrationMayRunUnderALock() {
        runner.withPropertyValues("spring.flyway.baseline-on-migrate=true")
                .withBean(LockedMigration.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void migrationMayDependOnABeanThatLocks() {
        runner.withPropertyValues("spring.flyway.baseline-on-migrate=true")
                .withBean("early", EarlyLock.class)
                .withBean(
                        FlywayMigrationStrategy.class,
                        () -> Flyway::migrate,
                        definition -> definition.setDependsOn("early"))
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void schemaScriptPrecedesTheFencingTable(@TempDir Path directory) throws IOException {
        Path script = Files.writeString(
                directory.resolve("schema.sql"),
                "CREATE TABLE distlock_fence (lock_id VARCHAR(577) PRIMARY KEY, token BIGINT);");

        runner.withPropertyValues(
                        "distlock.fencing.jdbc.enabled=true", "spring.sql.init.schema-locations=" + script.toUri())
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void lockDuringBeanInitializationFollowsLiquibase() {
        liquibase.withBean(EarlyLock.class).run(context -> assertCreatedAfterLiquibase(context, "DISTLOCK_LOCK"));
    }

    @Test
    void transactionDuringBeanInitializationFollowsLiquibase() {
        liquibase
                .withPropertyValues("distlock.store=memory")
                .withBean(JdbcApplication.Stock.class)
                .withBean(JdbcApplication.Shop.class)
                .withBean(EarlyPurchase.class)
                .run(context -> assertCreatedAfterLiquibase(context, "DISTLOCK_TXN_BRANCH"));
    }

    @Test
    void liquibasePrecedesTheFencingTable() {
        liquibase
                .withPropertyValues("distlock.store=memory", "distlock.fencing.jdbc.enabled=true")
                .run(context -> assertCreatedAfterLiquibase(context, "DISTLOCK_FENCE"));
    }

    private static void assertCreatedAfterLiquibase(ApplicationContext context, String table) {
        JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
        assertThat(jdbc.queryForList("SELECT table_name FROM earlier_tables", String.class))
                .isEmpty();
        assertThat(jdbc.queryForList("SELECT table_name FROM information_schema.tables", String.class))
                .contains(table);
    }

    record EarlyLock(LockManager locks) implements InitializingBean {

        @Override
        public void afterPropertiesSet() {
            locks.acquire(LockRequest.of("index")).close();
        }
    }

    record EarlyPurchase(JdbcApplication.Shop shop) implements InitializingBean {

        @Override
        public void afterPropertiesSet() {
            shop.buy("lamp", () -> {});
        }
    }

    record LockedMigration(LockManager locks) implements FlywayMigrationStrategy {

        @Override
        public void migrate(Flyway flyway) {
            try (LockHandle lock = locks.acquire(LockRequest.of("migration"))) {
                flyway.migrate();
                lock.requireValid();
            }
        }
    }
}
