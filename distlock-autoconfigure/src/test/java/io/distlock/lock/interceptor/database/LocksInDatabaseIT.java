package io.distlock.lock.interceptor.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.springframework.transaction.TransactionDefinition.ISOLATION_READ_COMMITTED;
import static org.springframework.transaction.TransactionDefinition.ISOLATION_REPEATABLE_READ;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NESTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.LockProblem;
import io.distlock.jdbc.Sql;
import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockContext;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockMode;
import io.distlock.lock.LockNotAcquiredException;
import io.distlock.lock.LockRequest;
import io.distlock.lock.OnBusy;
import io.distlock.lock.ReleaseTime;
import io.distlock.lock.autoconfigure.DistlockAutoConfiguration;
import io.distlock.lock.autoconfigure.advice.DistlockAdviceAutoConfiguration;
import io.distlock.lock.autoconfigure.advice.DistlockTransactionAutoConfiguration;
import io.distlock.lock.memory.MemoryLockStore;
import io.distlock.lock.spi.ForwardingLockStore;
import io.distlock.lock.spi.LockStore;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import org.springframework.test.context.transaction.TestTransaction;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Advisory locks and snapshots. Each instance has a lock store of its own, so that all hold a lock at once, as after a failover. */
@Tag("database")
@ExtendWith(OutputCaptureExtension.class)
class LocksInDatabaseIT {

    private static final boolean POSTGRES = DatabaseServer.isPostgres();
    private static final LockRequest STOCK = LockRequest.of("stock", "pen");
    private static final LockRequest PRICE = LockRequest.of("price", "pen");

    private static final String PROBE = "SET @@transaction_read_only.*|SELECT @@in_transaction";

    private static DatabaseServer server;

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final HikariDataSource pool = pool(server.jdbcUrl());
    private final Instance first = new Instance(pool);
    private final Instance second = new Instance(pool(server.jdbcUrl()));

    @BeforeAll
    static void start() {
        server = DatabaseServer.start();
        server.createDatabase("other");
        new JdbcTemplate(server.dataSource()).execute("CREATE TABLE sale (n INT)");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @AfterEach
    void nothingIsLeft() throws Exception {
        try {
            assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
            assertThat(TransactionSynchronizationManager.isSynchronizationActive())
                    .isFalse();
            assertThat(LockContext.current().handles()).isEmpty();
            assertThat(isBlocked(new Instance(server.dataSource()), STOCK)).isFalse();
            first.jdbc.update("DELETE FROM sale");
        } finally {
            while (!resources.isEmpty()) {
                resources.pop().close();
            }
        }
    }

    @Test
    void secondHolderIsRefusedWithTheSessionThatBlocksIt() {
        first.locked(STOCK, () -> {
            String session = "session "
                    + first.jdbc.queryForObject(
                            POSTGRES ? "SELECT pg_backend_pid()" : "SELECT CONNECTION_ID()", Long.class);

            elsewhere(() -> {
                assertThatThrownBy(() -> second.locked(STOCK, second::sell))
                        .isInstanceOf(LockNotAcquiredException.class)
                        .hasMessageContainingAll(session, "distlock.key-prefix");
                assertThatThrownBy(() -> second.commit(() -> second.locks.acquire(STOCK)))
                        .hasMessageContaining(session);
                assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
                assertThat(second.locks.isLocked(STOCK.key())).isFalse();
            });
        });

        second.locked(STOCK, second::sell);
        assertThat(first.sales()).isOne();
    }

    @Test
    void unboundHandleBlocksASecondHolderButNotTheTransactionsOfItsOwnWork() {
        try (LockHandle handle = first.locks.acquire(STOCK)) {
            first.commit(() -> {
                assertThat(isBlocked(second, STOCK)).isTrue();

                first.commit(first::sell);
                elsewhere(() -> first.commit(first::sell));
                elsewhere(() -> {
                    try (LockContext.Scope scope = handle.bind()) {
                        first.commit(first::sell);
                    }
                });
            });

            first.commit(() -> assertThat(isBlocked(second, STOCK)).isFalse());
        }

        assertThat(first.sales()).isEqualTo(3);
    }

    @Test
    void newTransactionGetsTheLockThatItsThreadHadHandedOff() {
        LockHandle handedOff = first.locks.acquire(STOCK);

        first.commit(() -> {
            elsewhere(handedOff::close);
            first.locked(STOCK.withRelease(ReleaseTime.AFTER_METHOD), first::sell);
        });

        assertThat(first.sales()).isOne();
    }

    @Test
    void openHandlesLeaveAdvisoryLocksToOtherLocks() {
        for (int i = 0; i < 100; i++) {
            resources.push(first.locks.acquire(LockRequest.of("partition", i)));
        }

        first.locked(STOCK, () -> {
            assertThat(isBlocked(second, STOCK)).isTrue();
            assertThat(isBlocked(second, LockRequest.of("partition", 99))).isTrue();
        });
    }

    @Test
    void serverTimeoutFreesTheKeyOfAFrozenHolder() {
        Instance patient = new Instance(pool(server.jdbcUrl()), "distlock.wait-time=" + TestTimeout.LIMIT);
        String onInnoDb = DatabaseServer.isMariaDb() ? "SET idle_transaction_timeout = 1" : "SET wait_timeout = 1";

        Throwable ofFrozenHolder = catchThrowable(() -> first.locked(STOCK, () -> {
            first.sell();
            first.jdbc.execute(POSTGRES ? "SET LOCAL idle_in_transaction_session_timeout = '1s'" : onInnoDb);
            elsewhere(() -> patient.locked(STOCK, () -> patient.jdbc.update("INSERT INTO sale VALUES (2)")));
        }));

        assertThat(ofFrozenHolder).isNotNull();
        assertThat(second.jdbc.queryForList("SELECT n FROM sale", Integer.class))
                .containsExactly(2);
    }

    @Test
    void refusalFollowsTheWaitTimeAndOnBusyOfTheAnnotation() {
        Instance patient = new Instance(pool, "distlock.wait-time=1h");

        first.locked(
                STOCK,
                () -> elsewhere(() -> {
                    assertThat(patient.methods.sell("pen")).isEqualTo("busy");
                    patient.commit(() -> assertThat(patient.methods.sell("pen")).isEqualTo("busy"));
                    assertThatThrownBy(() -> patient.methods.export("pen", () -> patient.commit(patient::sell)))
                            .isInstanceOf(LockNotAcquiredException.class);
                }));

        assertThat(patient.methods.sell("pen")).isEqualTo("sold");
    }

    @Test
    void refusalAfterTheMethodHasBegunIsThrown() {
        Instance both = new Instance(pool(server.jdbcUrl("other")));

        first.locked(
                STOCK,
                () -> elsewhere(
                        () -> assertThatThrownBy(() -> both.methods.ship("pen", () -> both.inMainDatabase(() -> {})))
                                .isInstanceOf(LockNotAcquiredException.class)));
    }

    @Test
    void lockAroundANewTransactionPassesWithAfterMethod() {
        first.commit(() -> {
            assertThat(first.sales()).isZero();
            first.locked(STOCK.withRelease(ReleaseTime.AFTER_METHOD), () -> assertThat(isBlocked(second, STOCK))
                    .isTrue());
        });
    }

    @Test
    void refusalAtTheBeginResumesTheSuspendedTransaction() {
        first.locked(
                STOCK,
                () -> elsewhere(() -> second.commit(() -> {
                    second.sell();
                    assertThatThrownBy(() -> second.locked(STOCK.withRelease(ReleaseTime.AFTER_METHOD), second::sell))
                            .isInstanceOf(LockNotAcquiredException.class)
                            .hasNoSuppressedExceptions();
                    second.sell();
                    assertThat(second.sales()).isEqualTo(2);
                })));

        assertThat(first.sales()).isEqualTo(2);
    }

    @Test
    void transactionsOfOneHolderDoNotWaitForEachOther() {
        first.locked(STOCK, () -> {
            first.commit(first::sell);
            assertThat(isBlocked(second, STOCK)).isTrue();
        });

        assertThat(first.sales()).isOne();
    }

    @Test
    void rollbackReleasesTheLock() {
        first.locks.run(STOCK, () -> first.template(any -> {}).executeWithoutResult(status -> {
            assertThat(isBlocked(second, STOCK)).isTrue();
            status.setRollbackOnly();
        }));

        assertThat(isBlocked(second, STOCK)).isFalse();
    }

    @Test
    void failedTransactionCanStillLockForAnIndependentOne() {
        first.template(template -> template.setIsolationLevel(POSTGRES ? -1 : ISOLATION_READ_COMMITTED))
                .executeWithoutResult(status -> {
                    assertThatThrownBy(() -> first.jdbc.execute("SELECT n FROM missing"))
                            .hasMessageContaining("missing");
                    status.setRollbackOnly();

                    first.locked(STOCK, first::sell);
                });

        assertThat(first.sales()).isOne();
    }

    @Test
    void otherDeploymentsAreNotBlocked() {
        Instance otherPrefix = new Instance(pool, "distlock.key-prefix=other");
        Instance otherDatabase = new Instance(pool(server.jdbcUrl("other")));

        first.locked(STOCK, () -> {
            assertThat(isBlocked(otherPrefix, STOCK)).isFalse();
            assertThat(isBlocked(otherDatabase, STOCK)).isFalse();
            assertThat(isBlocked(second, PRICE)).isFalse();
            if (POSTGRES) {
                elsewhere(() -> second.commit(() -> {
                    second.jdbc.execute("SET LOCAL search_path = pg_catalog");
                    second.locks.acquire(STOCK).close();
                }));
            }
        });
    }

    @Test
    void exemptLocksTakeNone() {
        for (String property : List.of(
                "distlock.fencing.advisory-locks=false",
                "distlock.store=memory",
                "distlock.locks.stock.on-lost=notify",
                "distlock.locks.stock.max-hold-time=1h")) {
            new Instance(pool, property).locked(STOCK, () -> assertThat(isBlocked(second, STOCK))
                    .as(property)
                    .isFalse());
        }
        Runnable isFree = () -> assertThat(isBlocked(second, STOCK)).isFalse();
        first.locked(STOCK.withMode(LockMode.READ), isFree);
        first.commit(() -> first.locks.run(STOCK.withRelease(ReleaseTime.AFTER_METHOD), isFree::run));
        first.locks.run(STOCK, () -> first.run(template -> template.setReadOnly(true), isFree));
    }

    @Test
    void reentryTakesTheLockAgainAfterARollbackToASavepoint() {
        first.run(template -> template.setIsolationLevel(ISOLATION_READ_COMMITTED), () -> {
            first.template(template -> template.setPropagationBehavior(PROPAGATION_NESTED))
                    .executeWithoutResult(status -> {
                        first.locks.run(STOCK, first::sell);
                        status.setRollbackOnly();
                    });

            first.locks.run(STOCK, () -> assertThat(isBlocked(second, STOCK)).isTrue());
        });
    }

    @Test
    void repeatableReadWaitsOnlyWhereItHasNoSnapshotYet() {
        Instance patient = new Instance(pool, "distlock.wait-time=1h");
        CompletableFuture<Void> sale = new CompletableFuture<>();

        first.locked(STOCK, () -> {
            var unused = sale.completeAsync(() -> {
                patient.locks.run(
                        STOCK,
                        () -> patient.run(
                                template -> template.setIsolationLevel(ISOLATION_REPEATABLE_READ), patient::sell));
                return null;
            });
            if (POSTGRES) {
                assertThat(catchThrowable(sale::join)).hasCauseInstanceOf(LockNotAcquiredException.class);
            }
        });

        if (!POSTGRES) {
            assertThat(sale).succeedsWithin(TestTimeout.LIMIT);
        }
    }

    @Test
    void transactionTakesAtMost64() {
        LockRequest many =
                LockRequest.keys("item", IntStream.range(100, 200).boxed().toArray());

        first.locked(many, () -> {
            assertThat(isBlocked(second, LockRequest.of("item", 163))).isTrue();
            assertThat(isBlocked(second, LockRequest.of("item", 164))).isFalse();
        });
    }

    @Test
    void innerTransactionTakesTheFirst64OfTheLocksThatReturnedCallsHaveLeft() {
        first.run(template -> template.setReadOnly(true), () -> {
            for (int item = 199; item >= 100; item--) {
                first.locks.run(LockRequest.of("item", item), () -> {});
            }
            first.commit(() -> {
                assertThat(isBlocked(second, LockRequest.of("item", 100))).isTrue();
                assertThat(isBlocked(second, LockRequest.of("item", 163))).isTrue();
                assertThat(isBlocked(second, LockRequest.of("item", 164))).isFalse();
            });
        });
    }

    @Test
    void lockInOneSchemaDoesNotCoverAnInnerTransactionInAnother() {
        first.jdbc.execute("CREATE SCHEMA IF NOT EXISTS other");
        AtomicBoolean isOther = new AtomicBoolean();
        Instance switching = new Instance(inOtherSchemaIf(isOther::get));
        Runnable inBothSchemas = () -> switching.locked(STOCK, () -> {
            isOther.set(true);
            switching.commit(() -> {});
        });

        new Instance(inOtherSchemaIf(() -> true)).locked(STOCK, () -> assertThatThrownBy(() -> elsewhere(inBothSchemas))
                .hasCauseInstanceOf(LockNotAcquiredException.class));

        isOther.set(false);
        inBothSchemas.run();
    }

    @Test
    void lazyRouterIsNotOpenedBeforeTheFirstStatement() {
        AtomicReference<String> route = new AtomicReference<>("other");
        AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return Objects.requireNonNull(route.get());
            }
        };
        router.setTargetDataSources(Map.of("main", pool, "other", pool(server.jdbcUrl("other"))));
        router.afterPropertiesSet();
        Instance routed = new Instance(new LazyConnectionDataSourceProxy(router));

        routed.locked(
                STOCK,
                () -> routed.locks.run(PRICE, () -> {
                    route.set("main");
                    routed.sell();
                }));

        assertThat(first.sales()).isOne();
    }

    @Test
    void lazyProxyOfAPoolTakesTheLock() {
        new Instance(new LazyConnectionDataSourceProxy(pool))
                .locked(STOCK, () -> assertThat(isBlocked(second, STOCK)).isTrue());
    }

    @Test
    void databaseWithoutTheFunctionWarnsOnceAndCommits(CapturedOutput output) {
        AtomicInteger attempts = new AtomicInteger();
        Instance restricted = new Instance(rewriting(sql -> {
            String changed = sql.get().replaceAll("GET_LOCK|pg_try_advisory_xact_lock", "missing_function");
            attempts.addAndGet(changed.equals(sql.getAndSet(changed)) ? 0 : 1);
        }));

        restricted.locked(STOCK, restricted::sell);
        restricted.locked(STOCK, restricted::sell);

        assertThat(first.sales()).isEqualTo(2);
        assertThat(attempts).hasValue(1);
        assertThat(output).containsOnlyOnce(LockProblem.NO_ADVISORY_LOCKS.tag());
    }

    @Test
    void generalErrorAfterASuccessFailsOnlyThatCall(CapturedOutput output) {
        AtomicReference<SQLException> failure = new AtomicReference<>();
        Instance flaky = new Instance(intercepting(call -> {
            SQLException next = isLockQuery(call) ? failure.getAndSet(null) : null;
            if (next != null) {
                throw next;
            }
            return call.proceed();
        }));
        flaky.locked(STOCK, () -> {});

        for (SQLException error :
                List.of(new SQLException("no tablet", "HY000", 1105), new SQLException("quota", "42000", 1226))) {
            failure.set(error);

            assertThatThrownBy(() -> flaky.locked(STOCK, flaky::sell)).hasCause(error);
            flaky.locked(STOCK, () -> assertThat(isBlocked(second, STOCK)).isTrue());
        }

        assertThat(first.sales()).isZero();
        assertThat(output).doesNotContain(LockProblem.NO_ADVISORY_LOCKS.tag());
    }

    @Test
    void driverWithoutSavepointsCommits() {
        for (String unsupported : List.of("setSavepoint", "releaseSavepoint")) {
            Instance limited = new Instance(intercepting(call -> {
                if (call.getMethod().getName().equals(unsupported)) {
                    throw new SQLFeatureNotSupportedException(unsupported);
                }
                return call.proceed();
            }));

            limited.locked(STOCK, limited::sell);
        }

        assertThat(first.sales()).isEqualTo(2);
    }

    @Test
    void shardingDriverGetsNoLockThatAnotherSessionWouldHaveToRelease(CapturedOutput output) throws SQLException {
        try (Connection otherShard = server.dataSource().getConnection()) {
            Instance sharded = new Instance(intercepting(call -> switch (call.getMethod()
                    .getName()) {
                case "abort" -> throw new SQLFeatureNotSupportedException("abort");
                case "prepareStatement" ->
                    sqlOf(call).contains("RELEASE_LOCK") ? otherShard.prepareStatement(sqlOf(call)) : call.proceed();
                default -> hidingTheDriver(call);
            }));

            sharded.locked(STOCK, () -> {
                sharded.sell();
                assertThat(isBlocked(second, STOCK)).isEqualTo(POSTGRES);
            });
            second.locked(STOCK, second::sell);
        }

        assertThat(first.sales()).isEqualTo(2);
        assertThat(output).containsOnlyOnce(LockProblem.NO_ADVISORY_LOCKS.tag());
    }

    /** Only Connector/J changes the session of such a connection. */
    @Test
    void loadBalancedConnectionTakesNoLock() {
        String url = server.jdbcUrl().replace("jdbc:mysql:", "jdbc:mysql:loadbalance:");

        new Instance(pool(url))
                .locked(STOCK, () -> assertThat(isBlocked(second, STOCK)).isEqualTo(url.equals(server.jdbcUrl())));
    }

    @Test
    void clusterWithSeveralWritersWarnsAndStillLocksItsNode(CapturedOutput output) {
        first.locked(STOCK, first::sell);
        assertThat(output).doesNotContain(LockProblem.NO_ADVISORY_LOCKS.tag());

        for (String variable : List.of("'wsrep_on', 'ON'", "'group_replication_single_primary_mode', 'OFF'")) {
            new Instance(rewriting(sql -> sql.set(sql.get().replaceAll("SHOW VARIABLES.*", "SELECT " + variable))))
                    .locked(STOCK, () -> assertThat(isBlocked(second, STOCK)).isTrue());
        }

        assertThat(output.getAll().lines().filter(line -> line.contains(LockProblem.NO_ADVISORY_LOCKS.tag())))
                .hasSize(POSTGRES ? 0 : 2);
    }

    @Test
    void proxyThatAnswersTheProbeDoesNotHideASnapshot(CapturedOutput output) {
        Instance proxied = new Instance(rewriting(sql -> sql.set(sql.get().replaceAll(PROBE, "DO 0"))));

        proxied.commit(() -> proxied.locks.run(PRICE, () -> proxied.locks.run(STOCK, proxied::sell)));
        Throwable failure = catchThrowable(() -> proxied.commit(() -> {
            assertThat(proxied.sales()).isOne();
            proxied.locks.run(STOCK, proxied::sell);
        }));

        if (POSTGRES) {
            assertThat(failure).isNull();
        } else {
            assertThat(failure).hasMessageContaining(LockProblem.INSIDE_SNAPSHOT.tag());
        }
        assertThat(output).doesNotContain(LockProblem.UNKNOWN_SNAPSHOT.tag());
    }

    @Test
    void connectionThatDoesNotRevealASnapshotWarnsAndCommits(CapturedOutput output) {
        MethodInterceptor vitess = call -> {
            if (sqlOf(call).matches(PROBE)) {
                call.getArguments()[0] = "START TRANSACTION";
            }
            return call.getMethod().getName().equals("getDatabaseProductVersion") ? "8.4.6-Vitess" : call.proceed();
        };
        MethodInterceptor firewall = call -> {
            if (sqlOf(call).matches(PROBE)) {
                throw new SQLException("denied");
            }
            return call.proceed();
        };

        for (MethodInterceptor proxy : List.of(vitess, firewall, LocksInDatabaseIT::hidingTheDriver)) {
            Instance proxied = new Instance(intercepting(proxy));
            proxied.commit(() -> proxied.locks.run(STOCK, proxied::sell));
        }

        assertThat(first.sales()).isEqualTo(3);
        assertThat(output.getAll().lines().filter(line -> line.contains(LockProblem.UNKNOWN_SNAPSHOT.tag())))
                .hasSize(POSTGRES ? 0 : 3);
    }

    @Test
    void failedReleaseLeavesNoLockInThePool() {
        for (String release : List.of("missing_function(", "RELEASE_LOCK(CONCAT('another', ")) {
            Instance failing = new Instance(rewriting(sql -> sql.set(
                    sql.get().replace("RELEASE_LOCK(?)", release + (release.contains("CONCAT") ? "?))" : "?)")))));

            failing.locked(STOCK, failing::sell);

            new Instance(server.dataSource(), "distlock.wait-time=" + TestTimeout.LIMIT).locked(STOCK, () -> {});
        }
        assertThat(first.sales()).isEqualTo(2);
    }

    @Test
    void lockAfterATableWasUsedIsRejectedOnInnoDbAndWarnsElsewhere(CapturedOutput output) {
        Runnable read = () -> assertThat(first.sales()).isNotNegative();
        for (Runnable statement : List.of(read, first::sell)) {
            Throwable failure = catchThrowable(() ->
                    first.run(template -> template.setIsolationLevel(POSTGRES ? ISOLATION_REPEATABLE_READ : -1), () -> {
                        statement.run();
                        first.locks.run(STOCK, first::sell);
                    }));

            if (POSTGRES) {
                assertThat(failure).isNull();
                assertThat(output).contains(LockProblem.INSIDE_SNAPSHOT.tag());
            } else {
                assertThat(failure)
                        .hasMessageContainingAll(LockProblem.INSIDE_SNAPSHOT.tag(), "READ COMMITTED", "keys");
                assertThat(first.sales()).isZero();
                assertThat(first.locks.isLocked(STOCK.key())).isFalse();
            }
        }
    }

    @Test
    void secondLockIsRejectedAtRepeatableReadOnceThereIsASnapshot() {
        Runnable betweenLocks = POSTGRES ? () -> {} : first::sell;

        assertThatThrownBy(() -> first.locks.run(
                        PRICE,
                        () -> first.run(template -> template.setIsolationLevel(ISOLATION_REPEATABLE_READ), () -> {
                            betweenLocks.run();
                            first.locks.run(STOCK, first::sell);
                        })))
                .hasMessageContaining(LockProblem.INSIDE_SNAPSHOT.tag());
    }

    @Test
    void lockInAnotherDatabaseDoesNotExcuseABusyOne() {
        Instance both = new Instance(pool(server.jdbcUrl("other")));

        first.locked(
                STOCK,
                () -> elsewhere(() -> both.locked(STOCK, () -> assertThatThrownBy(() -> both.inMainDatabase(() -> {}))
                        .isInstanceOf(LockNotAcquiredException.class))));
    }

    @Test
    void secondPoolOfTheSameDatabaseDoesNotWaitForTheFirst() {
        second.locked(STOCK, () -> second.inMainDatabase(first::sell));

        assertThat(first.sales()).isOne();
    }

    @Test
    void outerTransactionOfAnotherDatabaseTakesNoLockThatEndsBeforeIt() {
        Instance both = new Instance(pool(server.jdbcUrl("other")));

        both.commit(() -> {
            both.inMainDatabase(() -> both.locks.run(
                    STOCK, () -> assertThat(isBlocked(second, STOCK)).isTrue()));

            assertThat(isBlocked(both, STOCK)).isFalse();
        });
    }

    @Test
    void locksWithoutAnOlderSnapshotPass(CapturedOutput output) {
        Runnable readAndLock = () -> {
            assertThat(first.sales()).isNotNegative();
            first.locks.run(STOCK, () -> {});
        };

        first.commit(() -> first.locks.run(PRICE, () -> first.locks.run(STOCK, readAndLock::run)));
        first.locked(STOCK, readAndLock);
        first.run(template -> template.setIsolationLevel(ISOLATION_READ_COMMITTED), readAndLock);
        first.run(template -> template.setReadOnly(true), readAndLock);
        first.commit(() -> {
            first.sell();
            first.locks.run(STOCK.withRelease(ReleaseTime.AFTER_METHOD), () -> {});
        });

        assertThat(output).doesNotContain(LockProblem.INSIDE_SNAPSHOT.tag());
    }

    @Nested
    @SpringJUnitConfig(TestManager.class)
    @Transactional(isolation = Isolation.REPEATABLE_READ)
    class InTheTransactionOfATest {

        @Test
        void lockAfterAReadPasses(@Autowired DataSource dataSource) {
            Instance tested = new Instance(dataSource, "distlock.diagnostics.reject=lock.inside-snapshot");
            assertThat(tested.sales()).isZero();

            tested.locks.run(STOCK, tested::sell);

            assertThat(tested.sales()).isOne();
            TestTransaction.end();
        }
    }

    static class TestManager {

        @Bean
        DataSource dataSource() {
            return server.dataSource();
        }

        @Bean
        JdbcTransactionManager transactionManager(DataSource dataSource) {
            return new JdbcTransactionManager(dataSource);
        }
    }

    private static boolean isBlocked(Instance instance, LockRequest request) {
        Throwable failure = catchThrowable(() -> elsewhere(() -> instance.locked(request, () -> {})));
        if (failure != null) {
            assertThat(failure).hasCauseInstanceOf(LockNotAcquiredException.class);
        }
        return failure != null;
    }

    private static void elsewhere(Runnable work) {
        CompletableFuture.runAsync(work, task -> new Thread(task, "elsewhere").start())
                .join();
    }

    private static DataSource inOtherSchemaIf(BooleanSupplier condition) {
        return new DelegatingDataSource(server.dataSource()) {
            @Override
            public Connection getConnection() throws SQLException {
                Connection connection = super.getConnection();
                if (condition.getAsBoolean() && DatabaseServer.isPostgres()) {
                    connection.setAutoCommit(false); // a setting of the session would reach other clients of a pooler
                    Sql.execute(connection, "SET LOCAL search_path = other");
                } else if (condition.getAsBoolean()) {
                    connection.setSchema("other"); // each driver ignores one of the two
                    connection.setCatalog("other");
                }
                return connection;
            }
        };
    }

    /** The pool, with a change to the SQL of each statement. */
    private DataSource rewriting(Consumer<AtomicReference<String>> change) {
        return intercepting(call -> {
            AtomicReference<String> sql = new AtomicReference<>(sqlOf(call));
            if (!sqlOf(call).isEmpty()) {
                change.accept(sql);
                call.getArguments()[0] = sql.get();
            }
            return call.proceed();
        });
    }

    /** The pool, with an interceptor around its connections, their plain statements and their metadata. */
    private DataSource intercepting(MethodInterceptor interceptor) {
        return new DelegatingDataSource(pool) {
            @Override
            public Connection getConnection() throws SQLException {
                return (Connection) intercepted(Connection.class, super.getConnection(), interceptor);
            }
        };
    }

    private static Object intercepted(Class<?> type, Object target, MethodInterceptor interceptor) {
        ProxyFactory proxy = new ProxyFactory(new Class<?>[] {type});
        proxy.setTarget(target);
        proxy.addAdvice((MethodInterceptor) call -> {
            Object result = interceptor.invoke(call);
            Class<?> returned = call.getMethod().getReturnType();
            return returned == Statement.class || returned == DatabaseMetaData.class
                    ? intercepted(returned, result, interceptor)
                    : result;
        });
        return proxy.getProxy();
    }

    private static @Nullable Object hidingTheDriver(MethodInvocation call) throws Throwable {
        return call.getMethod().getName().equals("isWrapperFor") ? false : call.proceed();
    }

    /** Empty if the call has no SQL. */
    private static String sqlOf(MethodInvocation call) {
        return call.getMethod().getName().matches("prepareStatement|execute.*") ? (String) call.getArguments()[0] : "";
    }

    private static boolean isLockQuery(MethodInvocation call) {
        return sqlOf(call).matches(".*(GET_LOCK|pg_try_advisory_xact_lock).*");
    }

    private HikariDataSource pool(String url) {
        HikariDataSource created = new HikariDataSource();
        created.setDataSource(DatabaseUrl.dataSource(url));
        created.setMinimumIdle(0);
        resources.push(created);
        return created;
    }

    private final class Instance {

        final LockManager locks;
        final JdbcTemplate jdbc;
        final Methods methods;

        private final JdbcTransactionManager transactions;
        private final JdbcTransactionManager ofMainDatabase = new JdbcTransactionManager(pool);

        Instance(DataSource dataSource, String... properties) {
            transactions = new JdbcTransactionManager(dataSource);
            jdbc = new JdbcTemplate(dataSource);
            AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
            TestPropertyValues.of("distlock.store=store", "distlock.wait-time=" + Duration.ofMillis(50))
                    .and(properties)
                    .applyTo(context);
            context.registerBean("store", LockStore.class, () -> new ForwardingLockStore(MemoryLockStore.create()) {
                @Override
                public String name() {
                    return "replica";
                }
            });
            context.registerBean("own", JdbcTransactionManager.class, () -> transactions);
            context.registerBean("main", JdbcTransactionManager.class, () -> ofMainDatabase);
            context.register(Infrastructure.class, Methods.class);
            context.refresh();
            resources.push(context);
            locks = context.getBean(LockManager.class);
            methods = context.getBean(Methods.class);
        }

        TransactionTemplate template(Consumer<TransactionTemplate> settings) {
            TransactionTemplate template = new TransactionTemplate(transactions);
            template.setPropagationBehavior(PROPAGATION_REQUIRES_NEW);
            settings.accept(template);
            return template;
        }

        void run(Consumer<TransactionTemplate> settings, Runnable work) {
            template(settings).executeWithoutResult(status -> work.run());
        }

        void inMainDatabase(Runnable work) {
            new TransactionTemplate(ofMainDatabase).executeWithoutResult(status -> work.run());
        }

        void commit(Runnable work) {
            run(template -> {}, work);
        }

        void locked(LockRequest request, Runnable work) {
            locks.run(request, () -> commit(work));
        }

        void sell() {
            jdbc.update("INSERT INTO sale VALUES (1)");
        }

        int sales() {
            return jdbc.queryForList("SELECT n FROM sale").size();
        }
    }

    static class Methods {

        @DistributedLock(
                name = "stock",
                key = "#sku",
                waitTime = "0s",
                onBusy = OnBusy.FALLBACK,
                fallbackMethod = "busy")
        @Transactional("own")
        public String sell(String sku) {
            return "sold";
        }

        @DistributedLock(name = "stock", key = "#sku", onBusy = OnBusy.SKIP)
        @Transactional("own")
        public void ship(String sku, Runnable work) {
            work.run();
        }

        public String busy(String sku) {
            return "busy";
        }

        @DistributedLock(name = "stock", key = "#sku", waitTime = "0s", onBusy = OnBusy.SKIP)
        public void export(String sku, Runnable work) {
            work.run();
        }
    }

    @EnableTransactionManagement
    @ImportAutoConfiguration({
        DistlockAutoConfiguration.class,
        DistlockAdviceAutoConfiguration.class,
        DistlockTransactionAutoConfiguration.class
    })
    static class Infrastructure {}
}
