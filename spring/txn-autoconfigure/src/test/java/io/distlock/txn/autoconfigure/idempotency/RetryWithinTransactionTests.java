package io.distlock.txn.autoconfigure.idempotency;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.txn.Idempotent;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** A caller retries a failed idempotent method without leaving its own transaction. */
class RetryWithinTransactionTests {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    IdempotencyAutoConfiguration.class,
                    TransactionAutoConfiguration.class,
                    DataSourceTransactionManagerAutoConfiguration.class))
            .withBean(
                    DataSource.class,
                    () -> new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1"))
            .withBean(FailingOnce.class)
            .withPropertyValues("distlock.txn.idempotency.enabled=true");

    @Test
    void retryReportsTheRollbackAndLeavesTheKeyUnused() {
        runner.run(context -> {
            FailingOnce bean = context.getBean(FailingOnce.class);
            TransactionTemplate caller = context.getBean(TransactionTemplate.class);

            assertThatThrownBy(() -> caller.executeWithoutResult(status -> {
                        assertThatThrownBy(() -> bean.run("a")).hasMessage("unavailable");
                        bean.run("a");
                    }))
                    .isInstanceOf(UnexpectedRollbackException.class);

            assertThat(bean.run("a")).isEqualTo(2);
        });
    }

    static class FailingOnce {

        private final AtomicInteger runs = new AtomicInteger();

        @Idempotent(key = "#id")
        @Transactional
        public int run(String id) {
            if (runs.incrementAndGet() == 1) {
                throw new IllegalStateException("unavailable");
            }
            return runs.get();
        }
    }
}
