package io.distlock.lock.autoconfigure.advice;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.devservers.DatabaseServer;
import io.distlock.lock.DistributedLock;
import io.distlock.lock.autoconfigure.DistlockAutoConfiguration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** MySQL and MariaDB default to REPEATABLE READ; PostgreSQL is configured for it. */
@Tag("database")
class DefaultIsolationIT {

    @Test
    void strictModeRejectsALockUnderTheDefaultIsolationOfTheServer() {
        Map<String, String> settings =
                DatabaseServer.isPostgres() ? Map.of("default_transaction_isolation", "'repeatable read'") : Map.of();
        try (DatabaseServer server = DatabaseServer.start(settings)) {
            var transaction = new TransactionTemplate(new DataSourceTransactionManager(server.dataSource()));
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(
                            DistlockAutoConfiguration.class, DistlockAdviceAutoConfiguration.class))
                    .withPropertyValues("distlock.store=memory", "distlock.diagnostics.reject=lock.inside-snapshot")
                    .withBean(Stock.class)
                    .run(context -> {
                        Stock stock = context.getBean(Stock.class);

                        assertThatThrownBy(() -> transaction.executeWithoutResult(status -> stock.sell()))
                                .hasMessageContaining("inside a REPEATABLE READ transaction");
                    });
        }
    }

    static class Stock {
        @DistributedLock("stock")
        public void sell() {}
    }
}
