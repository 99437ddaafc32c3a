package io.distlock.txn.autoconfigure.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.TransactionEngines;
import io.distlock.txn.autoconfigure.advice.DistributedTransactionAdviceAutoConfiguration;
import io.distlock.txn.autoconfigure.manager.SpringTransactionCoordinator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionOperations;

/** More callers with long local work than the pool has connections, of which the log needs some to show that it lives. */
class LogInBusyPoolTests {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    DataSourceTransactionManagerAutoConfiguration.class,
                    JdbcTemplateAutoConfiguration.class,
                    TransactionAutoConfiguration.class,
                    DistributedTransactionAutoConfiguration.class,
                    DistributedTransactionAdviceAutoConfiguration.class,
                    DistributedTransactionJdbcAutoConfiguration.class))
            .withUserConfiguration(Application.class);

    @Test
    void logAnswersWhileCallersWait() {
        runner.run(context -> {
            context.getBean(JdbcTemplate.class).execute("CREATE TABLE entry (name VARCHAR(10))");
            CountDownLatch slow = new CountDownLatch(1);
            List<FutureTask<String>> calls = new ArrayList<>();
            List<Thread> callers = new ArrayList<>();
            for (int i = 0; i < 5; i++) {
                FutureTask<String> call = new FutureTask<>(() -> book(context, slow));
                calls.add(call);
                Thread caller = new Thread(call, "caller-" + i);
                caller.start();
                callers.add(caller);
            }
            try {
                await().atMost(Duration.ofMinutes(1)).until(() -> callers.stream()
                        .allMatch(caller -> EnumSet.of(Thread.State.WAITING, Thread.State.TIMED_WAITING)
                                .contains(caller.getState())));

                context.getBean(TransactionEngines.class)
                        .engine("")
                        .log()
                        .ping()
                        .toCompletableFuture()
                        .get(1, TimeUnit.MINUTES);
            } finally {
                slow.countDown();
            }
            for (FutureTask<String> call : calls) {
                assertThat(call.get(1, TimeUnit.MINUTES)).isEqualTo("booked");
            }
        });
    }

    private static String book(ApplicationContext context, CountDownLatch slow) throws Exception {
        TransactionOptions options = TransactionOptions.of("book").withTimeout(Duration.ofMinutes(5));
        return context.getBean(SpringTransactionCoordinator.class).execute(options, () -> {
            context.getBean(TransactionOperations.class)
                    .executeWithoutResult(
                            status -> context.getBean(JdbcTemplate.class).update("INSERT INTO entry VALUES ('a')"));
            slow.await(); // as a call to another service
            return "booked";
        });
    }

    @Configuration(proxyBeanMethods = false)
    static class Application {

        @Bean
        HikariDataSource dataSource() {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl("jdbc:h2:mem:" + UUID.randomUUID());
            pool.setUsername("sa");
            pool.setPassword("");
            pool.setMaximumPoolSize(4);
            return pool;
        }
    }
}
