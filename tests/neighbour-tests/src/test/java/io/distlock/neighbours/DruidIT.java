package io.distlock.neighbours;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.alibaba.druid.pool.DruidDataSource;
import com.alibaba.druid.wall.WallFilter;
import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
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
import org.springframework.jdbc.core.JdbcTemplate;

/** All tables behind Druid's SQL firewall with its default rules. */
@Tag("database")
@ExtendWith(OutputCaptureExtension.class)
class DruidIT {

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
