package io.distlock.neighbours;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.alibaba.druid.pool.DruidDataSource;
import com.alibaba.druid.wall.WallFilter;
import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.LockProblem;
import io.distlock.jdbc.InnoDbSnapshot;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockNotAcquiredException;
import io.distlock.lock.LockRequest;
import io.distlock.lock.memory.MemoryLockStore;
import io.distlock.lock.spi.ForwardingLockStore;
import io.distlock.lock.spi.LockStore;
import io.distlock.txn.BranchId;
import io.distlock.txn.autoconfigure.RunningEngine;
import io.distlock.txn.autoconfigure.TransactionEngines;
import io.distlock.txn.engine.BranchReport;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/** All tables behind Druid's SQL firewall with its default rules. */
@Tag("database")
@ExtendWith(OutputCaptureExtension.class)
class DruidIT {

    private static final LockRequest STOCK = LockRequest.of("stock");

    private static DatabaseServer database;

    @BeforeAll
    static void start() {
        database = DatabaseServer.start();
    }

    @AfterAll
    static void stop() {
        database.close();
    }

    @Test
    void wallAcceptsLocksFencingDecisionsAndBranches(CapturedOutput output) throws SQLException {
        DruidDataSource pool = pool("stat,wall");
        JdbcApplication.runner()
                .withPropertyValues("distlock.fencing.jdbc.enabled=true")
                .withBean(DataSource.class, () -> pool)
                .withBean(JdbcApplication.Stock.class)
                .withBean(JdbcApplication.Shop.class)
                .run(context -> {
                    JdbcApplication.Shop shop = context.getBean(JdbcApplication.Shop.class);

                    shop.buy("lamp", () -> {});
                    assertThatThrownBy(() -> shop.buy("desk", () -> {
                                throw new IllegalStateException("declined");
                            }))
                            .hasMessage("declined");

                    await().atMost(TestTimeout.LIMIT).untilAsserted(() -> assertThat(
                                    context.getBean(JdbcApplication.Stock.class).outcomes())
                            .containsExactlyInAnyOrder("shipped lamp", "released desk"));
                    assertThat(context.getBean(JdbcTemplate.class).queryForList("SELECT token FROM distlock_fence"))
                            .hasSize(1);
                });
        assertOnlyProbesWereRejected(pool, output);
    }

    /** Locks the row of a finished branch, which a transaction does only if recovery overtakes it. */
    @Test
    void wallAcceptsARepeatedConfirm(CapturedOutput output) throws SQLException {
        DruidDataSource pool = pool("stat,wall");
        JdbcApplication.runner()
                .withBean(DataSource.class, () -> pool)
                .withBean(JdbcApplication.Stock.class)
                .withBean(JdbcApplication.Shop.class)
                .run(context -> {
                    RunningEngine engine =
                            context.getBean(TransactionEngines.class).engine("");
                    List<BranchReport> branches = new ArrayList<>();
                    context.getBean(JdbcApplication.Shop.class)
                            .buy(
                                    "chair",
                                    () -> branches.addAll(
                                            engine.engine().reports().get(0).branches()));
                    BranchId branch = branches.get(0).branch();

                    engine.participants().stream()
                            .filter(participant -> participant.name().equals(branch.participant()))
                            .findFirst()
                            .orElseThrow()
                            .commit(branch);

                    assertThat(context.getBean(JdbcApplication.Stock.class).outcomes())
                            .containsExactly("shipped chair");
                });
        assertOnlyProbesWereRejected(pool, output);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "stat,wall"})
    void contendedLocksWorkWhileTheApplicationHoldsAllConnections(String filters, CapturedOutput output)
            throws SQLException {
        DruidDataSource pool = pool(filters);
        pool.setMaxActive(1);
        ApplicationContextRunner runner = JdbcApplication.runner()
                .withPropertyValues("distlock.txn.enabled=false")
                .withBean(DataSource.class, () -> pool);

        runner.run(first -> runner.run(second -> {
            try (Connection held = pool.getConnection()) {
                assertThat(held.isClosed()).isFalse();
                List<LockManager> instances =
                        List.of(first.getBean(LockManager.class), second.getBean(LockManager.class));

                assertThat(CompletableFuture.allOf(IntStream.range(0, 24)
                                .mapToObj(i -> CompletableFuture.runAsync(
                                        () -> instances
                                                .get(i % 2)
                                                .acquire(LockRequest.of("job", i % 3))
                                                .close(),
                                        task -> new Thread(task).start()))
                                .toArray(CompletableFuture[]::new)))
                        .succeedsWithin(TestTimeout.LIMIT);
            }
        }));
        if (!filters.isEmpty()) {
            assertOnlyProbesWereRejected(pool, output);
        }
    }

    /** Each instance has a lock store of its own, so that both hold the lock, as after a failover. */
    @Test
    void wallAcceptsAdvisoryLocks(CapturedOutput output) throws SQLException {
        DruidDataSource pool = pool("stat,wall");

        instance(pool).run(first -> instance(pool).run(second -> {
            lockedTransaction(first, () -> assertThat(CompletableFuture.runAsync(
                            () -> lockedTransaction(second, () -> {}), task -> new Thread(task).start()))
                    .failsWithin(TestTimeout.LIMIT)
                    .withThrowableThat()
                    .withCauseInstanceOf(LockNotAcquiredException.class)
                    .withMessageContaining("database session"));
            lockedTransaction(second, () -> {});
        }));

        assertOnlyProbesWereRejected(pool, output);
    }

    @Test
    void wallDoesNotHideASnapshot(CapturedOutput output) throws SQLException {
        DruidDataSource pool = pool("stat,wall");
        new JdbcTemplate(database.dataSource()).execute("CREATE TABLE sale (n INT)");
        JdbcTemplate jdbc = new JdbcTemplate(pool);

        instance(pool).run(context -> {
            TransactionTemplate transaction = context.getBean(TransactionTemplate.class);
            Runnable lock = () -> context.getBean(LockManager.class).run(STOCK, () -> {});

            transaction.executeWithoutResult(status -> {
                jdbc.update("INSERT INTO sale VALUES (1)");
                jdbc.execute((Connection connection) -> {
                    if (InnoDbSnapshot.needsMark(connection)) {
                        InnoDbSnapshot.mark(connection); // as after the insert of @Idempotent or @Try
                    }
                    return null;
                });
                lock.run();
            });
            Throwable afterRead = catchThrowable(() -> transaction.executeWithoutResult(status -> {
                assertThat(jdbc.queryForList("SELECT n FROM sale")).hasSize(1);
                lock.run();
            }));

            if (DatabaseServer.isPostgres()) {
                assertThat(afterRead).isNull();
            } else {
                assertThat(afterRead).hasMessageContaining(LockProblem.INSIDE_SNAPSHOT.tag());
            }
        });

        assertOnlyProbesWereRejected(pool, output);
    }

    private static ApplicationContextRunner instance(DruidDataSource pool) {
        return JdbcApplication.runner()
                .withPropertyValues("distlock.txn.enabled=false", "distlock.store=replica", "distlock.wait-time=0s")
                .withBean(DataSource.class, () -> pool)
                .withBean("replica", LockStore.class, () -> new ForwardingLockStore(MemoryLockStore.create()) {
                    @Override
                    public String name() {
                        return "replica";
                    }
                });
    }

    private static void lockedTransaction(ApplicationContext context, Runnable work) {
        context.getBean(LockManager.class).run(STOCK, () -> context.getBean(TransactionTemplate.class)
                .executeWithoutResult(status -> work.run()));
    }

    /** Covers background statements too. The log and the lock store each have a fallback for one rejected statement. */
    private static void assertOnlyProbesWereRejected(DruidDataSource pool, CapturedOutput output) {
        long violations = pool.unwrap(WallFilter.class).getProvider().getViolationCount();

        assertThat(output.getAll().lines().filter(line -> line.contains("sql injection violation")))
                .hasSizeGreaterThanOrEqualTo(Math.toIntExact(violations))
                .allMatch(line -> line.contains("distlock_filter_probe") || line.contains("LISTEN"));
    }

    private static DruidDataSource pool(String filters) throws SQLException {
        DruidDataSource pool = new DruidDataSource();
        pool.setUrl(database.jdbcUrl());
        if (DatabaseServer.isPostgres()) {
            pool.setUsername("postgres");
        }
        pool.setMaxWait(TestTimeout.LIMIT.toMillis());
        pool.setFilters(filters);
        if (!filters.isEmpty()) {
            pool.unwrap(WallFilter.class).setLogViolation(true);
        }
        return pool;
    }
}
