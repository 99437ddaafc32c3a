package io.distlock.lock.interceptor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.Action;
import io.distlock.diagnostics.ActionPolicy;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.LockProblem;
import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockMode;
import io.distlock.lock.LockRequest;
import io.distlock.lock.OnBusy;
import io.distlock.lock.ReleaseTime;
import io.distlock.lock.autoconfigure.DistlockAutoConfiguration;
import io.distlock.lock.autoconfigure.advice.DistlockAdviceAutoConfiguration;
import io.distlock.lock.autoconfigure.advice.DistlockTransactionAutoConfiguration;
import io.distlock.lock.concurrent.ThreadLocks;
import io.distlock.lock.engine.LockEngine;
import io.distlock.lock.interceptor.call.EarlyReleaseCheck;
import io.distlock.lock.memory.MemoryLockStore;
import io.distlock.lock.shedlock.DistlockLockProvider;
import io.distlock.lock.spi.LockStore;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The check only warns. */
class EarlyReleaseTests {

    private static final LockRequest STOCK = LockRequest.of("stock");

    private final JdbcTransactionManager transactions =
            new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:earlyrelease"));

    @Test
    void releaseBeforeTheCommitIsReportedOncePerName() {
        assertThat(logOf((locks, annotated) -> {
                    for (String sku : List.of("pen", "ink")) {
                        inTransaction(() -> {
                            locks.acquire(LockRequest.of("stock", sku)).close();
                            releaseAfterCompletion(locks.acquire(STOCK));
                        });
                    }
                }))
                .singleElement()
                .asString()
                .contains(
                        LockProblem.EARLY_RELEASE.tag(),
                        "Lock 'stock'",
                        "before the transaction begins",
                        "@DistributedLock",
                        "afterCompletion");
    }

    @Test
    void adaptersWriteLocksAndMultipleLocksAreReported() {
        assertThat(logOf((locks, annotated) -> inTransaction(() -> {
                    Lock lock = ThreadLocks.of(locks).get(STOCK);
                    assertThat(lock.tryLock()).isTrue();
                    lock.unlock();
                    DistlockLockProvider.create(locks)
                            .lock(new LockConfiguration(Instant.now(), "job", Duration.ofHours(1), Duration.ZERO))
                            .orElseThrow()
                            .unlock();
                    locks.acquire(LockRequest.of("price").withMode(LockMode.WRITE))
                            .close();
                    locks.acquire(LockRequest.keys("account", 1, 2)).close();
                })))
                .extracting(message -> message.split("'", -1)[1])
                .containsExactlyInAnyOrder("stock", "shedlock", "price", "account");
    }

    @Test
    void lockThatOutlastsItsTransactionIsNotReported() {
        assertThat(logOf((locks, annotated) -> {
                    LockHandle outer = locks.acquire(STOCK);
                    inTransaction(() -> {});
                    outer.close();
                    inTransaction(() -> releaseAfterCompletion(locks.acquire(STOCK)));
                    inTransaction(() -> afterCommit(locks.acquire(STOCK)::close));
                    inTransaction(() -> afterCommit(() -> {
                        locks.acquire(STOCK).close();
                        locks.acquire(STOCK).close();
                    }));
                    inTransaction(() -> {
                        TransactionTemplate inner = new TransactionTemplate(transactions);
                        inner.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
                        inner.execute(status -> locks.acquire(STOCK)).close();
                    });
                }))
                .isEmpty();
    }

    @Test
    void readLocksAndReadOnlyTransactionsAreNotReported() {
        TransactionTemplate readOnly = new TransactionTemplate(transactions);
        readOnly.setReadOnly(true);

        assertThat(logOf((locks, annotated) -> {
                    readOnly.executeWithoutResult(status -> locks.acquire(STOCK).close());
                    inTransaction(
                            () -> locks.acquire(STOCK.withMode(LockMode.READ)).close());
                }))
                .isEmpty();
    }

    @Test
    void annotatedLocksAndReentrantAcquisitionsAreNotReported() {
        assertThat(logOf((locks, annotated) -> {
                    Runnable reenter = () -> locks.acquire(STOCK).close();
                    inTransaction(() -> annotated.stock(reenter));
                    annotated.stock(() -> inTransaction(reenter));
                    inTransaction(() -> annotated.brief(() -> {}));
                    inTransaction(annotated::skippable);
                }))
                .isEmpty();
    }

    @Test
    void otherLockInsideAnAnnotatedMethodIsReported() {
        assertThat(logOf((locks, annotated) -> inTransaction(
                        () -> annotated.brief(() -> locks.acquire(STOCK).close()))))
                .singleElement()
                .asString()
                .contains("Lock 'stock'");
    }

    @Test
    void lostLockIsNotReportedAsReleased() {
        assertThat(logOf((locks, annotated) -> inTransaction(() -> {
                    LockHandle lock = locks.acquire(
                            STOCK.withLeaseTime(Duration.ofSeconds(2)).withMaxHoldTime(Duration.ofMillis(200)));
                    releaseAfterCompletion(lock);
                    await().atMost(TestTimeout.LIMIT).until(() -> !lock.isValid());
                })))
                .isEmpty();
    }

    @Test
    void onlyTheFirstReportedNamesAreRemembered() {
        Problems problems = new Problems(
                () -> new ActionPolicy(Map.of("*", Action.IGNORE), true),
                (message, remedy) -> new IllegalStateException(message),
                () -> 0);
        AtomicLong reports = new AtomicLong();
        problems.counts().observe((key, count) -> reports.addAndGet(count));

        try (LockStore store = MemoryLockStore.create();
                LockEngine engine = LockEngine.start(store)) {
            LockManager locks = new EarlyReleaseCheck(problems).around(engine);
            for (int round = 0; round < 2; round++) {
                inTransaction(() -> IntStream.range(0, 1_005).forEach(id -> locks.acquire(LockRequest.of("order-" + id))
                        .close()));
            }
        }

        assertThat(reports).hasValue(1_005 + 5);
    }

    private void inTransaction(Runnable work) {
        new TransactionTemplate(transactions).executeWithoutResult(status -> work.run());
    }

    private static void afterCommit(Runnable work) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                work.run();
            }
        });
    }

    private static void releaseAfterCompletion(LockHandle lock) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCompletion(int status) {
                lock.close();
            }
        });
    }

    private static List<String> logOf(BiConsumer<LockManager, Annotated> work) {
        Logger logger = (Logger) LoggerFactory.getLogger("io.distlock.problems.lock");
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        try {
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(
                            DistlockAutoConfiguration.class,
                            DistlockAdviceAutoConfiguration.class,
                            DistlockTransactionAutoConfiguration.class))
                    .withPropertyValues("distlock.store=memory", "distlock.wait-time=1m")
                    .withBean(Annotated.class)
                    .run(context -> work.accept(context.getBean(LockManager.class), context.getBean(Annotated.class)));
        } finally {
            logger.detachAppender(log);
        }
        return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    static class Annotated {

        @DistributedLock("stock")
        public void stock(Runnable work) {
            work.run();
        }

        @DistributedLock(name = "brief", release = ReleaseTime.AFTER_METHOD)
        public void brief(Runnable work) {
            work.run();
        }

        @DistributedLock(name = "skippable", release = ReleaseTime.AFTER_METHOD, onBusy = OnBusy.SKIP)
        public void skippable() {}
    }
}
