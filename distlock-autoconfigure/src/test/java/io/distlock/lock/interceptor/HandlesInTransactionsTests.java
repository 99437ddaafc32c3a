package io.distlock.lock.interceptor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.LockProblem;
import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockContext;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockLostException;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockMode;
import io.distlock.lock.LockNotAcquiredException;
import io.distlock.lock.LockRequest;
import io.distlock.lock.ReleaseTime;
import io.distlock.lock.autoconfigure.DistlockAutoConfiguration;
import io.distlock.lock.autoconfigure.advice.DistlockAdviceAutoConfiguration;
import io.distlock.lock.autoconfigure.advice.DistlockTransactionAutoConfiguration;
import io.distlock.lock.concurrent.ThreadLock;
import io.distlock.lock.concurrent.ThreadLocks;
import io.distlock.lock.memory.MemoryLockStore;
import io.distlock.lock.semaphore.DistributedSemaphore;
import io.distlock.lock.shedlock.DistlockLockProvider;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/** Handles and thread locks without a release time. */
@ExtendWith(OutputCaptureExtension.class)
@SuppressWarnings("LockNotBeforeTry") // the moment of each unlock is what the tests examine
class HandlesInTransactionsTests {

    private static final LockRequest STOCK = LockRequest.of("stock").withWaitTime(Duration.ZERO);
    private static final LockRequest PRICE = LockRequest.of("price").withWaitTime(Duration.ZERO);
    private static final MemoryLockStore store = MemoryLockStore.create();
    private static final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

    private final LockManager locks = context.getBean(LockManager.class);
    private final ThreadLocks threadLocks = ThreadLocks.of(locks);
    private final TransactionTemplate transaction =
            new TransactionTemplate(context.getBean(JdbcTransactionManager.class));

    HandlesInTransactionsTests() {
        transaction.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
    }

    @BeforeAll
    static void start() {
        TestPropertyValues.of(
                        "distlock.store=store",
                        "distlock.wait-time=50ms",
                        "distlock.lease-time=1h",
                        "distlock.locks.audit.on-lost=notify")
                .applyTo(context);
        context.registerBean("store", MemoryLockStore.class, () -> store);
        context.registerBean(
                JdbcTransactionManager.class,
                () -> new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:handles")));
        context.register(Infrastructure.class, Stages.class);
        context.refresh();
    }

    @AfterAll
    static void stop() {
        context.close();
    }

    @AfterEach
    void nothingIsLeft() {
        assertThat(LockContext.current().handles()).isEmpty();
        assertThat(context.getBean(DistributedLockAdvisor.class)
                        .annotatedLocks()
                        .areOnThread())
                .isFalse();
        assertThat(isLocked(STOCK) || isLocked(PRICE)).isFalse();
    }

    @Test
    void handleIsReentrantOnlyAfterItsClose() {
        commit(() -> {
            LockHandle first = locks.acquire(STOCK);
            assertThat(locks.tryAcquire(STOCK)).isEmpty();
            first.close();

            assertThat(isLocked(STOCK)).isTrue();
            assertThat(tokenOfHandle()).isEqualTo(first.fencingToken());
            commit(() -> assertThat(tokenOfHandle()).isEqualTo(first.fencingToken()));
            assertThat(isLocked(STOCK)).isTrue();
        });
    }

    @Test
    void minHoldTimeRefusesARepeatInTheSameTransaction() {
        LockRequest mail = LockRequest.of("mail").withWaitTime(Duration.ZERO).withMinHoldTime(Duration.ofHours(1));
        commit(() -> {
            locks.acquire(mail).close();

            assertThat(locks.tryAcquire(mail)).isEmpty();
        });
    }

    @Test
    void minHoldTimeThrottlesRepeatsThatWait() {
        Duration pause = Duration.ofMillis(50);
        LockRequest call =
                LockRequest.of("call").withWaitTime(TestTimeout.LIMIT).withMinHoldTime(pause);
        long start = System.nanoTime();

        commit(() -> IntStream.range(0, 3).forEach(any -> locks.acquire(call).close()));

        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(pause.multipliedBy(2));
    }

    @Test
    void handleIsKeptWhereverItIsClosed() {
        commit(() -> {
            LockHandle stock = locks.acquire(STOCK);
            LockHandle price = locks.acquire(PRICE);

            CompletableFuture.runAsync(stock::close).join();
            commit(price::close);

            assertThat(isLocked(STOCK) && isLocked(PRICE)).isTrue();
        });
    }

    @Test
    void handleOfSeveralKeysKeepsEach() {
        LockRequest accounts = LockRequest.keys("account", 1, 2);
        commit(() -> {
            locks.acquire(accounts).close();

            assertThat(accounts.keys()).allMatch(locks::isLocked);
            locks.acquire(LockRequest.keys("account", 2, 3)).close();
        });

        assertThat(accounts.keys()).noneMatch(locks::isLocked);
    }

    @Test
    void threadLockFromOutsideIsKeptByTheTransactionThatUnlocksIt() {
        ThreadLock lock = threadLocks.get(STOCK);
        lock.lock();

        commit(() -> {
            lock.unlock();
            assertThat(isLocked(STOCK)).isTrue();
        });
    }

    @Test
    void threadLockExtendsAnOuterOneThatOptsOut() {
        ThreadLock outer = threadLocks.get(STOCK.withRelease(ReleaseTime.AFTER_METHOD));
        commit(() -> {
            outer.lock();
            lockAndUnlock(STOCK);
            outer.unlock();

            assertThat(isLocked(STOCK)).isTrue();
        });
    }

    @Test
    void keptLockIsNotTheCurrentOne() {
        ThreadLock outer = threadLocks.get(PRICE);
        commit(() -> {
            outer.lock();
            lockAndUnlock(STOCK);
            assertThat(LockHandle.current()).isEqualTo(outer.handle());

            outer.unlock();
            assertThat(LockHandle.current()).isEmpty();
        });
    }

    @Test
    void readersPermitsJobsAndAsynchronousHandlesKeepTheirTiming() {
        var semaphore = DistributedSemaphore.create(locks, LockRequest.of("export"), 1);
        var job = new LockConfiguration(Instant.now(), "report", Duration.ofHours(1), Duration.ZERO);
        commit(() -> {
            locks.acquire(STOCK.withMode(LockMode.READ)).close();
            locks.acquireAsync(PRICE).toCompletableFuture().join().close();
            semaphore.acquire().close();
            DistlockLockProvider.create(locks).lock(job).orElseThrow().unlock();

            assertThat(isLocked(STOCK) || isLocked(PRICE) || isLocked(LockRequest.of("shedlock", "report")))
                    .isFalse();
            CompletableFuture.runAsync(
                            () -> semaphore.tryAcquire().orElseThrow().close())
                    .join();
        });
    }

    @Test
    void readOnlyTransactionKeepsNothing() {
        transaction.setReadOnly(true);

        commit(() -> {
            lockAndUnlock(STOCK);
            assertThat(isLocked(STOCK)).isFalse();
        });
    }

    @Test
    void lostHandlePreventsTheCommitOfItsOwnTransaction() {
        for (LockRequest request : List.of(STOCK, optOut(STOCK))) {
            assertThatThrownBy(() -> commit(() -> {
                        try (LockHandle handle = locks.acquire(request)) {
                            lose(handle);
                        }
                        locks.acquire(optOut(PRICE)).close();
                    }))
                    .as("%s", request)
                    .isInstanceOf(LockLostException.class);
        }
    }

    @Test
    void lostHandlePreventsTheWritingTransactionsOfItsThreadUntilItIsClosed() {
        try (LockHandle handle = locks.tryAcquire(STOCK).orElseThrow()) {
            commit(() -> {
                assertThat(LockHandle.current()).isEmpty();
                assertThat(locks.tryAcquire(STOCK)).isEmpty();
            });
            assertThatThrownBy(() -> commit(() -> lose(handle))).isInstanceOf(LockLostException.class);
            assertThatThrownBy(() -> commit(() -> {})).isInstanceOf(LockLostException.class);

            elsewhere(() -> commit(() -> {}));
            transaction.setReadOnly(true);
            commit(() -> {});
            transaction.setReadOnly(false);
        }

        commit(() -> {});
    }

    @Test
    void handleOutlastingItsTransactionCoversTheNext() {
        try (LockHandle handle = Objects.requireNonNull(transaction.execute(status -> locks.acquire(STOCK)))) {
            lose(handle);

            assertThatThrownBy(() -> commit(() -> {})).isInstanceOf(LockLostException.class);
        }
    }

    @Test
    void lossOfOneOfSeveralKeysPreventsALaterTransaction() {
        try (LockHandle handle = locks.acquire(LockRequest.keys("account", 1, 2))) {
            lose(handle.of(handle.keys().get(1)));

            assertThatThrownBy(() -> commit(() -> {})).isInstanceOf(LockLostException.class);
        }
        commit(() -> {});
    }

    @Test
    void handlesThatOptOutCoverLaterTransactionsOnlyWhileBound() {
        for (LockRequest request :
                List.of(optOut(STOCK), STOCK.withMaxHoldTime(Duration.ofHours(1)), STOCK.withMode(LockMode.READ))) {
            try (LockHandle handle = locks.acquire(request)) {
                commit(handle::close);
                assertThat(isLocked(STOCK)).as("%s", request).isFalse();
            }
        }
        try (LockHandle handle = locks.acquire(optOut(STOCK))) {
            lose(handle);
            commit(() -> {});

            try (LockContext.Scope scope = handle.bind()) {
                assertThatThrownBy(() -> commit(() -> {})).isInstanceOf(LockLostException.class);
            }
        }
    }

    @Test
    void permitsJobsAndAsynchronousHandlesCoverNoLaterTransaction() {
        var semaphore = DistributedSemaphore.create(locks, LockRequest.of("import"), 1);
        var job = new LockConfiguration(Instant.now(), "backup", Duration.ofHours(1), Duration.ZERO);
        var permit = semaphore.acquire();
        var run = DistlockLockProvider.create(locks).lock(job).orElseThrow();
        LockHandle handle = locks.acquireAsync(PRICE).toCompletableFuture().join();

        commit(() -> {
            permit.close();
            run.unlock();
            handle.close();

            assertThat(isLocked(PRICE) || isLocked(LockRequest.of("shedlock", "backup")))
                    .isFalse();
            elsewhere(() -> semaphore.tryAcquire().orElseThrow().close());
        });
    }

    @Test
    void handleThatIsNeverClosedIsForgottenOneLeaseAfterItsLoss() {
        WeakReference<LockHandle> handle =
                new WeakReference<>(locks.acquire(STOCK.withLeaseTime(Duration.ofMillis(300))));
        lose(Objects.requireNonNull(handle.get()));

        await().atMost(TestTimeout.LIMIT).pollInSameThread().untilAsserted(() -> assertThatCode(() -> commit(() -> {}))
                .doesNotThrowAnyException());

        await().atMost(TestTimeout.LIMIT).until(() -> {
            System.gc();
            return handle.get() == null;
        });
    }

    @Test
    void newAcquisitionReplacesALostHandleThatWasNotClosed() {
        lose(locks.acquire(STOCK));
        try (LockHandle next = locks.acquire(STOCK)) {
            commit(() -> {});
        }

        commit(() -> {});
    }

    @Test
    void lostHandleYieldsToACallOnlyWhileThatHoldsAllItsKeys() {
        LockRequest accounts = LockRequest.keys("account", 1, 2).withMode(LockMode.WRITE);
        LockRequest first = LockRequest.of("account", 1).withMode(LockMode.WRITE);
        try (LockHandle handle = locks.acquire(accounts)) {
            handle.keys().forEach(key -> lose(handle.of(key)));

            for (LockRequest weaker : List.of(first, accounts.withMode(LockMode.READ))) {
                locks.run(weaker, this::assertCommitFails);
                locks.acquire(weaker).close();
                assertCommitFails();
            }
            locks.run(accounts, () -> commit(() -> {}));
            assertCommitFails();

            locks.acquire(accounts).close();
            commit(() -> {});
        }
    }

    @Test
    void reentryOfAClosedHandleCoversLaterTransactions() {
        try (LockHandle handle = Objects.requireNonNull(transaction.execute(status -> {
            locks.acquire(STOCK).close();
            locks.acquire(STOCK).close();
            return locks.acquire(STOCK);
        }))) {
            commit(() -> {});
            lose(handle);

            assertCommitFails();
        }
        commit(() -> {});
    }

    @Test
    void annotatedStageExcludesItsSiblingsButNotNestedCalls() {
        Stages stages = context.getBean(Stages.class);
        CompletableFuture<String> work = new CompletableFuture<>();

        commit(() -> {
            locks.run(STOCK, () -> {}); // a grant that arrives later would move the first call out of the transaction
            CompletableFuture<String> first =
                    stages.run(() -> stages.run(() -> work).thenCombine(stages.run(() -> work), String::concat));
            CompletableFuture<String> sibling = stages.run(() -> work);
            work.complete("a");

            assertThat(first).isCompletedWithValue("aa");
            assertThatThrownBy(sibling::join).hasCauseInstanceOf(LockNotAcquiredException.class);
            assertThat(stages.run(() -> work)).isCompletedWithValue("a");
        });
    }

    @Test
    void handleThatAnotherThreadClosesOrBindsNoLongerCoversItsThread() {
        LockHandle closed = locks.acquire(STOCK);
        LockHandle bound = locks.acquire(LockRequest.keys("account", 1, 2));
        lose(closed);
        lose(bound.of(bound.key()));

        elsewhere(closed::close);
        elsewhere(() -> bound.bind().close());

        commit(() -> {});
        bound.close();
    }

    @Test
    void bindingOnItsOwnThreadDoesNotEndTheCover() {
        try (LockHandle handle = locks.acquire(STOCK)) {
            handle.bind().close();
            lose(handle);

            assertThatThrownBy(() -> commit(() -> {})).isInstanceOf(LockLostException.class);
        }
    }

    @Test
    void closeOnAnotherThreadNeverFailsATransactionThatIsBeginning() {
        for (int i = 0; i < 300; i++) {
            LockHandle handle = locks.acquire(STOCK);
            CompletableFuture<Void> worker = CompletableFuture.runAsync(handle::close);

            commit(() -> {});

            worker.join();
        }
    }

    @Test
    void transactionGetsTheLockThatItsThreadHasHandedOffOnceThatIsClosed() {
        Thread dispatcher = Thread.currentThread();
        LockHandle handedOff = locks.acquire(STOCK);

        commit(() -> {
            assertThat(locks.tryAcquire(STOCK.withWaitTime(Duration.ofMillis(20))))
                    .isEmpty();
            CompletableFuture<Void> worker = CompletableFuture.runAsync(() -> {
                await().atMost(TestTimeout.LIMIT).until(() -> dispatcher.getState() == Thread.State.TIMED_WAITING);
                handedOff.close();
            });

            locks.run(STOCK.withWaitTime(TestTimeout.LIMIT), worker::join);
        });
    }

    @Test
    void transactionKeepsTheLatestOfThousandsOfHandlesAndChecksAll() {
        var annotatedLocks = context.getBean(DistributedLockAdvisor.class).annotatedLocks();
        List<LockHandle> handles = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            handles.add(locks.acquire(LockRequest.of("partition", i)));
        }
        try {
            commit(() -> assertThat(annotatedLocks.onThread())
                    .map(lock -> lock.handle().key())
                    .hasSize(32)
                    .contains(LockKey.of("partition", 1_999)));

            assertThatThrownBy(() -> commit(() -> lose(handles.get(0)))).isInstanceOf(LockLostException.class);
            handles.get(0).close();
            commit(() -> {});
        } finally {
            handles.forEach(LockHandle::close);
        }
    }

    @Test
    void lossThatOnlyNotifiesPreventsNothing() {
        try (LockHandle handle = locks.acquire(LockRequest.of("audit"));
                LockContext.Scope scope = handle.bind()) {
            commit(() -> lose(handle));

            assertThat(handle.isValid()).isFalse();
        }
    }

    @Test
    void lockWaitsOnlyForTheWaitTimeIfItsTransactionKeepsAnother() {
        try (LockHandle rival = locks.acquire(PRICE)) {
            commit(() -> {
                lockAndUnlock(STOCK);

                assertThatThrownBy(threadLocks.get(PRICE)::lock).isInstanceOf(LockNotAcquiredException.class);
                assertThat(threadLocks.get(PRICE).tryLock()).isFalse();
            });
        }
    }

    @Test
    void longWaitForAKeptLockLogsTheCause(CapturedOutput output) {
        CompletableFuture<Void> waiter = Objects.requireNonNull(transaction.execute(status -> {
            lockAndUnlock(STOCK);
            CompletableFuture<Void> other = CompletableFuture.runAsync(() -> lockAndUnlock(STOCK));
            await().atMost(TestTimeout.LIMIT)
                    .until(() -> output.getAll().contains(LockProblem.KEPT_FOR_TRANSACTION.tag()));
            return other;
        }));

        assertThat(waiter).succeedsWithin(TestTimeout.LIMIT);
    }

    private static void elsewhere(Runnable work) {
        CompletableFuture.runAsync(work, task -> new Thread(task, "worker").start())
                .join();
    }

    private static LockRequest optOut(LockRequest request) {
        return request.withRelease(ReleaseTime.AFTER_METHOD);
    }

    private static void lose(LockHandle handle) {
        store.forceRelease(handle.key(), handle.fencingToken());
        await().atMost(TestTimeout.LIMIT).pollDelay(Duration.ZERO).until(() -> !handle.isValid());
    }

    private void assertCommitFails() {
        assertThatThrownBy(() -> commit(() -> {})).isInstanceOf(LockLostException.class);
    }

    private long tokenOfHandle() {
        try (LockHandle handle = locks.acquire(STOCK)) {
            return handle.fencingToken();
        }
    }

    private void lockAndUnlock(LockRequest request) {
        threadLocks.get(request).lock();
        threadLocks.get(request).unlock();
    }

    private boolean isLocked(LockRequest request) {
        return locks.isLocked(request.key());
    }

    private void commit(Runnable work) {
        transaction.executeWithoutResult(status -> work.run());
    }

    static class Stages {

        @DistributedLock(name = "stock")
        public CompletableFuture<String> run(Supplier<CompletableFuture<String>> work) {
            return work.get();
        }
    }

    @ImportAutoConfiguration({
        DistlockAutoConfiguration.class,
        DistlockAdviceAutoConfiguration.class,
        DistlockTransactionAutoConfiguration.class
    })
    static class Infrastructure {}
}
