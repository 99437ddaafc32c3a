package io.distlock.together;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;

import com.sun.management.ThreadMXBean;
import io.distlock.devservers.TestTimeout;
import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockMode;
import io.distlock.lock.LockRequest;
import io.distlock.txn.DistributedTransaction;
import java.lang.management.ManagementFactory;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The cost of a locked call does not depend on how many locks its transaction already has. */
@Tag("slow")
class ManyLockedCallsTests {

    private static final int CALLS = 200;

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withUserConfiguration(Application.class)
            .withBean(Stock.class)
            .withPropertyValues(
                    "spring.application.name=shop",
                    "spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1",
                    "distlock.store=memory",
                    "distlock.initialize-schema=always",
                    "distlock.txn.timeout=" + TestTimeout.LIMIT,
                    "distlock.txn.recovery.patience=" + TestTimeout.LIMIT.multipliedBy(2),
                    "distlock.txn.services=shop",
                    "distlock.txn.secret=a-secret-for-tests-of-32-bytes-or-more");

    private final ApplicationContextRunner fenced = runner.withPropertyValues("distlock.fencing.jdbc.enabled=true");

    @ParameterizedTest
    @ValueSource(strings = {"plain", "inner", "audited", "audited locally", "callbacks", "optimistic"})
    void allocationGrowsLinearly(String kind) {
        runner.run(context -> {
            Stock stock = context.getBean(Stock.class);
            IntConsumer call =
                    switch (kind) {
                        case "plain" -> item -> stock.sell(item, () -> {});
                        case "inner" -> item -> stock.local(() -> stock.sell(item, () -> {}));
                        case "callbacks" -> item -> stock.sell(item, ManyLockedCallsTests::addCallback);
                        case "optimistic" -> stock::sellOptimistically;
                        default -> item -> stock.sell(item, stock::audit);
                    };
            boolean isLocal = kind.equals("callbacks") || kind.equals("audited locally");
            IntConsumer batch = count -> {
                Runnable calls = () -> IntStream.range(0, count).forEach(call);
                if (isLocal) {
                    stock.local(calls);
                } else {
                    stock.distributed(calls);
                }
            };
            batch.accept(CALLS); // loads the classes

            long few = allocatedBytes(() -> batch.accept(CALLS));
            long many = allocatedBytes(() -> batch.accept(10 * CALLS));

            assertThat(many).isLessThan(13 * few);
        });
    }

    @Test
    void branchChecksEachFencingTokenOnce() {
        fenced.run(context -> {
            Stock stock = context.getBean(Stock.class);
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
            jdbc.execute("SET QUERY_STATISTICS TRUE");

            stock.distributed(() -> IntStream.range(0, 30).forEach(item -> stock.sell(item, () -> {})));

            assertThat(jdbc.queryForList(
                            "SELECT execution_count FROM information_schema.query_statistics"
                                    + " WHERE sql_statement LIKE 'UPDATE distlock_fence%'",
                            Integer.class))
                    .containsExactly(30);
        });
    }

    @Test
    void independentTransactionChecksOnlyTheTokensThatTheBranchLacks() {
        fenced.run(context -> {
            Stock stock = context.getBean(Stock.class);
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);

            assertThatIllegalStateException()
                    .isThrownBy(() -> stock.distributed(() -> {
                        stock.sell(1, () -> {});
                        stock.audit();
                        stock.sell(2, stock::audit);
                        throw new IllegalStateException("declined");
                    }));

            assertThat(jdbc.queryForList("SELECT item FROM sale", Integer.class))
                    .containsExactly(-1, -1);
            assertThat(fences(jdbc, "public")).containsExactly("stock:2");
        });
    }

    @Test
    void independentTransactionUnderALockNeverReliesOnTheCheckOfTheBranch() {
        fenced.run(context -> {
            Stock stock = context.getBean(Stock.class);
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
            Runnable order = () -> stock.distributed(() -> {
                stock.local(() -> jdbc.update("INSERT INTO sale VALUES (1)"));
                stock.audit();
            });

            assertThatRuntimeException()
                    .isThrownBy(() -> context.getBean(LockManager.class).run(LockRequest.of("stock", 1), order::run))
                    .withStackTraceContaining("distlock_fence");

            assertThat(jdbc.queryForList("SELECT item FROM sale")).isEmpty();
        });
    }

    @Test
    void tokenIsCheckedAgainAfterARollbackInSql() {
        fenced.run(context -> {
            Stock stock = context.getBean(Stock.class);
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);

            stock.distributed(() -> {
                jdbc.update("INSERT INTO sale VALUES (0)");
                jdbc.execute("SAVEPOINT attempt");
                stock.sell(1, () -> {});
                jdbc.execute("ROLLBACK TO SAVEPOINT attempt");
                stock.sell(2, () -> {});
            });

            assertThat(fences(jdbc, "public")).containsExactly("stock:1", "stock:2");
        });
    }

    @Test
    void tokenIsCheckedInEachSchema() {
        fenced.run(context -> {
            Stock stock = context.getBean(Stock.class);
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
            jdbc.execute("CREATE SCHEMA tenant");
            jdbc.execute("CREATE TABLE tenant.distlock_fence AS SELECT * FROM distlock_fence");

            stock.distributed(() -> {
                stock.sell(1, () -> {});
                stock.sell(2, () -> useSchema(context.getBean(DataSource.class), "TENANT"));
                stock.sell(3, () -> {});
            });

            assertThat(fences(jdbc, "tenant")).containsExactly("stock:1", "stock:2");
            assertThat(fences(jdbc, "public")).containsExactly("stock:1", "stock:2", "stock:3");
        });
    }

    @Test
    void tokenIsCheckedInASchemaThatAFunctionSelects() {
        fenced.run(context -> {
            Stock stock = context.getBean(Stock.class);
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
            jdbc.execute("CREATE SCHEMA tenant");
            jdbc.execute("CREATE TABLE tenant.distlock_fence AS SELECT * FROM distlock_fence");
            jdbc.execute("CREATE ALIAS use_schema FOR '%s.select'".formatted(Schemas.class.getName()));

            stock.distributed(() -> {
                stock.sell(1, () -> {});
                stock.sell(2, () -> jdbc.execute("SELECT use_schema('TENANT')"));
            });

            assertThat(fences(jdbc, "tenant")).containsExactly("stock:1", "stock:2");
        });
    }

    /** Provides a function for H2. */
    public static final class Schemas {

        private Schemas() {}

        public static void select(Connection connection, String schema) throws SQLException {
            connection.setSchema(schema);
        }
    }

    private static void useSchema(DataSource dataSource, String schema) {
        Connection connection = DataSourceUtils.getConnection(dataSource);
        assertThatNoException().isThrownBy(() -> connection.setSchema(schema));
        DataSourceUtils.releaseConnection(connection, dataSource);
    }

    private static List<String> fences(JdbcTemplate jdbc, String schema) {
        return jdbc.queryForList("SELECT lock_id FROM %s.distlock_fence ORDER BY 1".formatted(schema), String.class);
    }

    private static void addCallback() {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {});
    }

    private static long allocatedBytes(Runnable work) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        work.run();
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    @EnableAutoConfiguration
    static class Application {}

    static class Stock {

        private final JdbcTemplate jdbc;

        Stock(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
            jdbc.execute("CREATE TABLE sale (item INT)");
        }

        @DistributedTransaction
        public void distributed(Runnable work) {
            work.run();
        }

        @Transactional
        public void local(Runnable work) {
            work.run();
        }

        @DistributedLock(name = "stock", key = "#p0")
        @Transactional
        public void sell(int item, Runnable then) {
            jdbc.update("INSERT INTO sale VALUES (?)", item);
            then.run();
        }

        @DistributedLock(name = "version", key = "#p0", mode = LockMode.OPTIMISTIC)
        @Transactional
        public void sellOptimistically(int item) {
            jdbc.update("INSERT INTO sale VALUES (?)", item);
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void audit() {
            jdbc.update("INSERT INTO sale VALUES (-1)");
        }
    }
}
