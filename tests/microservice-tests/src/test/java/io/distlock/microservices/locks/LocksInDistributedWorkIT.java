package io.distlock.microservices.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.LockProblem;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockNotAcquiredException;
import io.distlock.lock.LockRequest;
import io.distlock.lock.ReleaseTime;
import io.distlock.lock.concurrent.ThreadLocks;
import io.distlock.lock.memory.MemoryLockStore;
import io.distlock.lock.spi.ForwardingLockStore;
import io.distlock.lock.spi.LockStore;
import io.distlock.microservices.Cluster;
import io.distlock.microservices.ServiceMode;
import io.distlock.microservices.locks.LockingService.Methods;
import io.distlock.txn.Idempotent;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.Confirm;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/** Advisory locks and snapshots beside our own statements. Each instance has a lock store of its own, as after a failover. */
@Tag("database")
class LocksInDistributedWorkIT {

    private static Cluster cluster;
    private static Instance joined;
    private static Instance rival;
    private static Instance jta;

    private final LockRequest stock = LockRequest.of("stock", UUID.randomUUID());

    @BeforeAll
    static void start() {
        cluster = new Cluster();
        joined = Instance.start("stock", ServiceMode.JOINED);
        rival = Instance.start("stock", ServiceMode.JOINED);
        jta = Instance.start("account", ServiceMode.JTA);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"JOINED", "JTA"})
    void ourOwnInsertIsNoSnapshot(ServiceMode mode) {
        Instance instance = mode == ServiceMode.JTA ? jta : joined;
        Runnable locked =
                () -> instance.locks.run(LockRequest.of("price"), () -> instance.locks.run(stock, instance::sell));
        List<Consumer<Runnable>> forms = List.of(
                instance::idempotent,
                work -> instance.methods.transactional(() -> instance.idempotent(work)),
                work -> instance.methods.distributed(() -> instance.idempotent(work)),
                instance::reserve);

        for (Consumer<Runnable> form : forms) {
            int before = instance.sales();
            form.accept(locked);
            assertThat(instance.sales()).isEqualTo(before + 1);

            assertRejectedOnInnoDb(catchThrowable(() -> form.accept(() -> {
                assertThat(instance.sales()).isPositive();
                instance.sell();
                locked.run();
            })));
        }
        assertRejectedOnInnoDb(catchThrowable(() -> instance.methods.transactional(() -> {
            assertThat(instance.sales()).isPositive();
            instance.idempotent(locked);
        })));
    }

    @Test
    void distributedTransactionKeepsTheAdvisoryLockUntilItsOutcomeOnPostgres() {
        int before = joined.sales();

        joined.methods.distributed(() -> {
            joined.locks.run(stock, () -> joined.methods.transactional(joined::sell));

            Throwable failure = catchThrowable(() -> elsewhere(() -> rival.methods.distributed(
                    () -> rival.locks.run(stock, () -> rival.methods.transactional(rival::sell)))));
            if (DatabaseServer.isPostgres()) {
                assertThat(failure).hasCauseInstanceOf(LockNotAcquiredException.class);
            } else {
                assertThat(failure).isNull();
            }
        });

        rival.locks.run(stock, () -> rival.methods.transactional(rival::sell));
        assertThat(joined.sales()).isEqualTo(before + (DatabaseServer.isPostgres() ? 2 : 3));
    }

    /** A branch without work restarts, and a rollback to a savepoint releases the locks that followed it. */
    @ParameterizedTest
    @CsvSource({"false, 0", "true, 0", "false, 10", "true, 10"})
    void laterLocalTransactionTakesAReleasedAdvisoryLockAgainOnPostgres(boolean rollsBack, int earlierLocks) {
        Runnable sale = () -> rival.locks.run(stock, () -> rival.methods.transactional(rival::sell));

        joined.methods.distributed(() -> {
            if (rollsBack) {
                joined.sell();
            }
            for (int key = 0; key < earlierLocks; key++) {
                joined.locks.run(LockRequest.of("price", key), () -> {});
            }
            for (int attempt = 0; attempt < 3; attempt++) {
                var unused = catchThrowable(() -> joined.locks.run(
                        stock,
                        () -> joined.methods.transactional(
                                () -> assertThat(rollsBack).isFalse())));
            }

            joined.methods.transactional(() ->
                    assertThat(catchThrowable(() -> elsewhere(sale)) != null).isEqualTo(DatabaseServer.isPostgres()));
        });
    }

    /** Each key sorts before all earlier ones, so it is among the first 64 of its local transaction. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void distributedTransactionTakesAtMost64AdvisoryLocks(boolean someRollBack) {
        joined.methods.distributed(() -> {
            for (int key = 199; key >= 100; key--) {
                boolean rollsBack = someRollBack && key % 30 == 0;
                var unused = catchThrowable(() ->
                        joined.methods.transactional(() -> assertThat(rollsBack).isFalse()));
                joined.locks.run(LockRequest.of("item", key), () -> joined.methods.transactional(joined::sell));
            }

            if (DatabaseServer.isPostgres()) {
                assertThat(joined.jdbc.queryForList(
                                "SELECT 1 FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid()"))
                        .hasSize(64);
            }
        });
    }

    /** The branch keeps the advisory locks of the first local transaction, which Spring reports as rolled back. */
    @Test
    void independentTransactionPassesTheAdvisoryLocksOfItsOwnBranch() {
        int before = joined.sales();

        joined.methods.distributed(() -> {
            for (int key = 0; key < 10; key++) {
                joined.locks.run(LockRequest.of("price", key), () -> {});
            }
            assertThatThrownBy(() -> joined.methods.transactional(() -> {
                        joined.sell();
                        joined.jdbc.execute((ConnectionCallback<Boolean>) connection -> {
                            connection.commit();
                            throw new IllegalStateException("late");
                        });
                    }))
                    .hasMessage("late");
            joined.methods.transactional(() -> joined.methods.requiresNew(joined::sell));
        });

        assertThat(joined.sales()).isEqualTo(before + 2);
    }

    @Test
    void tryTakesTheAdvisoryLockOfItsOwnTransaction() {
        Runnable sale = () -> rival.locks.run(stock, () -> rival.methods.transactional(rival::sell));

        joined.reserve(() -> joined.locks.run(stock, () -> assertThatThrownBy(() -> elsewhere(sale))
                .hasCauseInstanceOf(LockNotAcquiredException.class)));

        sale.run();
    }

    /** The first write precedes the lock, as it does if the lock is busy. */
    @ParameterizedTest
    @EnumSource(names = {"JOINED", "JTA"})
    @SuppressWarnings("LockNotBeforeTry") // applications do that too
    void ourLockIsNotTakenForThatOfAnotherLibrary(ServiceMode mode) {
        Instance instance = mode == ServiceMode.JTA ? jta : joined;
        Lock lock = ThreadLocks.of(instance.locks).get(stock.withRelease(ReleaseTime.AFTER_METHOD));
        int before = instance.sales();

        instance.methods.distributed(() -> {
            try {
                instance.sell();
                lock.lock();
            } finally {
                lock.unlock();
            }
        });

        assertThat(instance.sales()).isEqualTo(before + 1);
    }

    private static void assertRejectedOnInnoDb(@Nullable Throwable failure) {
        if (DatabaseServer.isPostgres()) {
            assertThat(failure).isNull();
        } else {
            assertThat(failure).hasStackTraceContaining(LockProblem.INSIDE_SNAPSHOT.tag());
        }
    }

    private static void elsewhere(Runnable work) {
        CompletableFuture.runAsync(work, task -> new Thread(task, "elsewhere").start())
                .join();
    }

    private record Instance(LockManager locks, Methods methods, JdbcTemplate jdbc, Steps steps, Requests requests) {

        static Instance start(String service, ServiceMode mode) {
            ApplicationContext context = cluster.start(
                    service,
                    Application.class,
                    mode.configuration(),
                    "distlock.enabled=true",
                    "distlock.store=store",
                    "distlock.txn.idempotency.enabled=true",
                    "distlock.wait-time=50ms",
                    "distlock.txn.recovery.patience=" + TestTimeout.LIMIT.multipliedBy(2),
                    "distlock.txn.timeout=" + TestTimeout.LIMIT);
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
            jdbc.execute("CREATE TABLE IF NOT EXISTS sale (n INT)");
            return new Instance(
                    context.getBean(LockManager.class),
                    context.getBean(Methods.class),
                    jdbc,
                    context.getBean(Steps.class),
                    context.getBean(Requests.class));
        }

        void idempotent(Runnable work) {
            requests.prepare(work);
            requests.handle(UUID.randomUUID().toString());
        }

        void reserve(Runnable work) {
            steps.prepare(work);
            methods.distributed(() -> steps.reserve(1));
        }

        void sell() {
            jdbc.update("INSERT INTO sale VALUES (1)");
        }

        int sales() {
            return jdbc.queryForList("SELECT n FROM sale").size();
        }
    }

    @EnableAutoConfiguration(exclude = HibernateJpaAutoConfiguration.class)
    @Import({Methods.class, Steps.class, Requests.class})
    static class Application {

        @Bean
        LockStore store() {
            return new ForwardingLockStore(MemoryLockStore.create()) {
                @Override
                public String name() {
                    return "replica";
                }
            };
        }
    }

    static class Requests {

        private Runnable work = () -> {};

        public void prepare(Runnable work) {
            this.work = work;
        }

        @Idempotent(name = "sale", key = "#id")
        @Transactional
        public void handle(String id) {
            work.run();
        }
    }

    @TccParticipant("steps")
    static class Steps {

        private Runnable work = () -> {};

        public void prepare(Runnable work) {
            this.work = work;
        }

        @Try
        public void reserve(int pieces) {
            work.run();
        }

        @Confirm
        public void ship(int pieces) {}

        @Cancel
        public void release(int pieces) {}
    }
}
