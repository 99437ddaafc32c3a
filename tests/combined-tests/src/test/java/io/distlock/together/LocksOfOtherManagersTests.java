package io.distlock.together;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.lock.LockKey;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/** The transaction that keeps the lock of a returned call can end before the distributed one. */
class LocksOfOtherManagersTests {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withUserConfiguration(Application.class)
            .withPropertyValues(
                    "spring.application.name=shop",
                    "spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1",
                    "distlock.store=memory",
                    "distlock.initialize-schema=always",
                    "distlock.txn.services=shop",
                    "distlock.txn.secret=a-secret-for-tests-of-32-bytes-or-more");

    @Test
    void lockLastsUntilTheWritesUnderItAreVisible() {
        runner.run(context -> {
            LockManager locks = context.getBean(LockManager.class);
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
            TransactionTemplate database = context.getBean(TransactionTemplate.class);
            jdbc.execute("CREATE TABLE sale (item INT)");

            context.getBean(TransactionCoordinator.class).run(TransactionOptions.of("order"), () -> {
                new TransactionTemplate(new DocumentTransactionManager()).executeWithoutResult(outer -> {
                    locks.run(LockRequest.of("stock", 1), () -> {});
                    database.executeWithoutResult(inner -> jdbc.update("INSERT INTO sale VALUES (1)"));
                });

                assertThat(locks.isLocked(LockKey.of("stock", 1))).isTrue();
            });
        });
    }

    @EnableAutoConfiguration
    static class Application {}
}
