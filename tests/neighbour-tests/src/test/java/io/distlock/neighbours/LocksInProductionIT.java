package io.distlock.neighbours;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.ManualMigration;
import io.distlock.devservers.PostgresServer;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/** The migration of the manual's page on locks in production replaces {@code distlock.initialize-schema}. */
@Tag("database")
class LocksInProductionIT {

    @Test
    void migrationCreatesTheTablesOfTheStoreAndOfFencing(@TempDir Path home) throws Exception {
        Path migration = ManualMigration.create("locks/production.md", LockManager.class, home);
        // Migrations bypass a pooler, as the manual says.
        try (DatabaseServer server =
                DatabaseServer.isPostgres() ? PostgresServer.start(Map.of()) : DatabaseServer.start(Map.of())) {
            server.createDatabase("shop");

            JdbcApplication.runner()
                    .withPropertyValues(
                            "distlock.initialize-schema=never",
                            "distlock.fencing.jdbc.enabled=true",
                            "distlock.txn.enabled=false",
                            "spring.datasource.url=" + server.jdbcUrl("shop"),
                            "spring.datasource.username=" + (DatabaseServer.isPostgres() ? "postgres" : ""),
                            "spring.flyway.enabled=true",
                            "spring.flyway.locations=filesystem:" + migration.getParent())
                    .run(context -> {
                        TransactionTemplate transactions = context.getBean(TransactionTemplate.class);
                        context.getBean(LockManager.class)
                                .run(LockRequest.of("stock"), () -> transactions.executeWithoutResult(status -> {}));

                        assertThat(context.getBean(JdbcTemplate.class).queryForList("SELECT token FROM distlock_fence"))
                                .hasSize(1);
                    });
        }
    }
}
