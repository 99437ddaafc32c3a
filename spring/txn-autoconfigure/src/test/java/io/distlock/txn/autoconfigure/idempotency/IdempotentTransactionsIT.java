package io.distlock.txn.autoconfigure.idempotency;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.IdempotencyProblem;
import io.distlock.txn.Idempotent;
import io.distlock.txn.autoconfigure.ServiceDatabase;
import java.io.IOException;
import java.sql.Connection;
import java.sql.Statement;
import java.sql.Timestamp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.transaction.annotation.Transactional;

/** Whether the record and the work of an idempotent method commit together in unusual local transactions. */
@Tag("database")
class IdempotentTransactionsIT {

    private static DatabaseServer server;

    private final ServiceDatabase database = ServiceDatabase.create(server, server.platform());
    private final JdbcTemplate jdbc = database.jdbc();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HikariDataSource pool = new HikariDataSource();
    private final ApplicationContextRunner base = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    IdempotencyAutoConfiguration.class,
                    TransactionAutoConfiguration.class,
                    DataSourceTransactionManagerAutoConfiguration.class,
                    JdbcTemplateAutoConfiguration.class))
            .withBean(Service.class)
            .withPropertyValues("distlock.initialize-schema=always", "distlock.txn.idempotency.enabled=true");
    private final ApplicationContextRunner runner = base.withBean(DataSource.class, () -> pool);

    @BeforeAll
    static void start() {
        server = DatabaseServer.start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void createTables() {
        pool.setDataSource(database.dataSource());
        pool.setMinimumIdle(1);
        jdbc.execute("CREATE TABLE placed (item VARCHAR(50))");
        jdbc.execute("CREATE TABLE counter (id INT PRIMARY KEY, hits INT)");
        jdbc.execute("INSERT INTO counter VALUES (1, 0), (2, 0)");
    }

    @AfterEach
    void stopThreads() {
        threads.shutdownNow();
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void routerBehindALazyProxyWarnsAtStartup(CapturedOutput output) {
        AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return "north";
            }
        };
        router.setTargetDataSources(Map.of("north", database.dataSource()));
        router.afterPropertiesSet();

        base.withBean(DataSource.class, () -> new LazyConnectionDataSourceProxy(router))
                .run(context -> assertThat(output)
                        .contains(IdempotencyProblem.LAZY_ROUTING.tag(), IdempotencyProblem.UNLISTED_DATABASES.tag()));
    }

    /** A checked exception commits. PostgreSQL aborts the transaction instead of beginning another one. */
    @Test
    void workAfterACaughtDeadlockDoesNotCommitWithoutTheRecord() {
        runner.run(context -> {
            assertThatException()
                    .isThrownBy(() -> context.getBean(Service.class).call("a", () -> {
                        loseDeadlock(context.getBean(JdbcTemplate.class));
                        place(context);
                        throw new IOException("declined");
                    }));

            assertThat(count("placed")).isZero();
            assertThat(count("distlock_txn_request")).isZero();
        });
    }

    @Test
    void retentionStartsWhenTheCallReturns() {
        runner.run(context -> {
            List<Timestamp> claimed = new ArrayList<>();

            context.getBean(Service.class).run("a", () -> {
                claimed.add(context.getBean(JdbcTemplate.class)
                        .queryForObject("SELECT expires_at FROM distlock_txn_request", Timestamp.class));
                await().pollDelay(Duration.ofMillis(10)).until(() -> true);
            });

            assertThat(jdbc.queryForObject("SELECT expires_at FROM distlock_txn_request", Timestamp.class))
                    .isAfter(claimed.get(0));
        });
    }

    /** InnoDB rolls back the smaller transaction, and PostgreSQL the one whose deadlock timeout expires. */
    private void loseDeadlock(JdbcTemplate own) throws Exception {
        try (Connection other = database.dataSource().getConnection();
                Statement rival = other.createStatement()) {
            other.setAutoCommit(false);
            if (DatabaseServer.isPostgres()) {
                rival.execute("SET LOCAL deadlock_timeout = '1h'");
            }
            for (int i = 0; i < 50; i++) {
                rival.execute("UPDATE counter SET hits = hits + 1 WHERE id = 2");
            }
            own.update("UPDATE counter SET hits = 1 WHERE id = 1");
            Future<?> blocked = threads.submit(() -> rival.execute("UPDATE counter SET hits = 2 WHERE id = 1"));
            if (DatabaseServer.isPostgres()) {
                await().atMost(TestTimeout.LIMIT).until(() -> count("pg_locks WHERE NOT granted") > 0);
            }
            assertThatExceptionOfType(ConcurrencyFailureException.class)
                    .isThrownBy(() -> own.update("UPDATE counter SET hits = 1 WHERE id = 2"));
            blocked.get();
            other.rollback();
        }
    }

    private static void place(ApplicationContext context) {
        context.getBean(JdbcTemplate.class).update("INSERT INTO placed VALUES ('tea')");
    }

    private int count(String table) {
        return Objects.requireNonNull(jdbc.queryForObject("SELECT count(*) FROM " + table, Integer.class));
    }

    /** Passes the work in a transient field, so that it does not count as an argument. */
    static class Service {

        @Autowired
        private ApplicationContext context;

        public void run(String key, Runnable work) {
            context.getBean(Service.class).required(key, new Work(Executors.callable(work)));
        }

        public void call(String key, Callable<?> work) throws Exception {
            context.getBean(Service.class).checked(key, new Work(work));
        }

        @Idempotent(key = "#key")
        @Transactional
        public void required(String key, Work work) {
            work.run();
        }

        @Idempotent(key = "#key")
        @Transactional
        public void checked(String key, Work work) throws Exception {
            work.action.call();
        }
    }

    static final class Work {

        private final transient Callable<?> action;

        Work(Callable<?> action) {
            this.action = action;
        }

        void run() {
            try {
                action.call();
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
