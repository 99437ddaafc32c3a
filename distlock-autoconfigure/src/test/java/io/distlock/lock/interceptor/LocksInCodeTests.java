package io.distlock.lock.interceptor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mock;

import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.LockProblem;
import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockContext;
import io.distlock.lock.LockHandle;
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
import io.distlock.lock.engine.LockEngine;
import io.distlock.lock.memory.MemoryLockStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** When the auto-configured manager releases the locks that code acquires. */
@ExtendWith(OutputCaptureExtension.class)
class LocksInCodeTests {

    private static final LockRequest STOCK = LockRequest.of("stock");
    private static final LockRequest DEFERRED = STOCK.withRelease(ReleaseTime.AFTER_TRANSACTION);
    private static final MemoryLockStore store = MemoryLockStore.create();

    private static AnnotationConfigApplicationContext context;

    private final LockManager locks = context.getBean(LockManager.class);
    private final ThreadLocks threadLocks = context.getBean(ThreadLocks.class);
    private final TransactionTemplate transactions =
            new TransactionTemplate(context.getBean(JdbcTransactionManager.class));

    /** The ways to hold a lock without an action. */
    enum Api {
        ACQUIRE,
        TRY_ACQUIRE,
        ACQUIRE_ASYNC,
        THREAD_LOCK
    }

    @BeforeAll
    static void start() {
        context = new AnnotationConfigApplicationContext();
        TestPropertyValues.of(
                        "distlock.store=store",
                        "distlock.diagnostics.reject=lock.inside-snapshot",
                        "distlock.wait-time=1m",
                        "distlock.lease-time=1h",
                        "distlock.locks.early.release=after-method",
                        "distlock.locks.late.release=after-transaction",
                        "distlock.locks.elsewhere.store=memory")
                .applyTo(context);
        context.registerBean("store", MemoryLockStore.class, () -> store);
        context.registerBean(
                JdbcTransactionManager.class,
                () -> new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:incode")));
        context.register(Annotated.class, Infrastructure.class);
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
                        .isEmpty())
                .isTrue();
        awaitFree(STOCK);
    }

    @Test
    void limitThatExpiresLaterInTheTransactionIsExplained() {
        LockRequest limited = STOCK.withMaxHoldTime(Duration.ofMillis(200));

        assertThatThrownBy(() -> transactions.executeWithoutResult(status -> {
                    LockHandle handle = locks.call(
                            limited, () -> LockContext.current().handles().get(0));
                    await().atMost(TestTimeout.LIMIT).until(() -> !handle.isValid());
                }))
                .isInstanceOf(LockLostException.class)
                .hasMessageContainingAll("spans a transaction", "Raise or remove maxHoldTime", "AFTER_METHOD");
    }

    @Test
    void callIsReentrantAndReleasesOnReturnWithoutATransaction() {
        locks.run(STOCK, () -> {
            long token = token();
            assertThat(locks.call(STOCK, LocksInCodeTests::token)).isEqualTo(token);
            context.getBean(Annotated.class).brief(() -> assertThat(token()).isEqualTo(token));
            assertThat(isLocked(STOCK)).isTrue();
        });

        assertThat(isLocked(STOCK)).isFalse();
    }

    @Test
    void callPassesOnNull() {
        Object nothing = locks.call(STOCK, () -> null);

        assertThat(nothing).isNull();
        assertThat(isLocked(STOCK)).isFalse();
    }

    @Test
    void checkedExceptionIsDeclaredAndNotWrapped() {
        IOException failure = new IOException();

        assertThatThrownBy(() -> failUnderLock(failure)).isSameAs(failure);
    }

    @ParameterizedTest
    @ValueSource(strings = {"stock", "elsewhere"})
    void runHoldsUntilTheCommitAndLaterCallsReenter(String name) {
        LockRequest request = LockRequest.of(name);

        assertThat(isHeldAtCommit(request, () -> {
                    long token = locks.call(request, LocksInCodeTests::token);
                    assertThat(locks.call(request, LocksInCodeTests::token)).isEqualTo(token);
                }))
                .isTrue();
    }

    @Test
    void failedActionHoldsUntilTheRollback() {
        transactions.executeWithoutResult(status -> {
            assertThatThrownBy(() -> failUnderLock(new IOException())).isInstanceOf(IOException.class);
            status.setRollbackOnly();
            assertThat(isLocked(STOCK)).isTrue();
        });
    }

    @Test
    void lossAfterTheActionPreventsTheCommit() {
        assertCommitFails(
                () -> lose(locks.call(STOCK, () -> LockHandle.current().orElseThrow())));
    }

    @Test
    void lossPreventsTheCommitOfATransactionInsideTheAction() {
        assertThatThrownBy(() -> locks.run(
                        STOCK,
                        () -> assertCommitFails(() -> lose(LockHandle.current().orElseThrow()))))
                .isInstanceOf(LockLostException.class);
    }

    @ParameterizedTest
    @EnumSource
    void lossAfterADeferredReleasePreventsTheCommit(Api api) {
        assertCommitFails(() -> {
            hold(api, DEFERRED, () -> {});
            lose(LockHandle.current().orElseThrow());
        });
    }

    @Test
    void lossPreventsTheCommitAlthoughTheThreadHasForgottenTheLock() {
        ThreadLock lock = threadLocks.get(DEFERRED);

        assertCommitFails(() -> {
            lock.lock();
            lose(lock.handle().orElseThrow());
            assertThat(lock.isHeldByCurrentThread()).isFalse();
        });

        assertThat(lock.tryLock()).isTrue();
        lock.unlock();
    }

    @Test
    void handleFromOutsideTheTransactionThatWasLostEarlierPreventsTheCommit() {
        LockHandle handle = locks.acquire(DEFERRED);
        lose(handle);

        assertCommitFails(handle::close);
        commit(handle::close, () -> {});
    }

    @Test
    void deferredLockThatIsTakenAgainOutlastsTheTransactionUntilItsUnlock() {
        ThreadLock lock = threadLocks.get(DEFERRED);

        transactions.executeWithoutResult(status -> {
            hold(Api.THREAD_LOCK, DEFERRED, () -> {});
            assertThat(lock.tryLock()).isTrue();
        });

        assertThat(lock.isHeldByCurrentThread()).isTrue();
        lock.unlock();
    }

    @Test
    void threadLockWhoseHandleWasClosedCanBeTakenAgain() {
        ThreadLock lock = ThreadLocks.of(locks).get(STOCK);
        assertThat(lock.tryLock()).isTrue();
        lock.handle().orElseThrow().close();

        hold(Api.THREAD_LOCK, STOCK, () -> assertThat(isLocked(STOCK)).isTrue());
    }

    @Test
    void deferredThreadLockInsideASnapshotIsReported() {
        transactions.setIsolationLevel(TransactionDefinition.ISOLATION_REPEATABLE_READ);

        assertThatThrownBy(() -> commit(() -> hold(Api.THREAD_LOCK, DEFERRED, () -> {}), () -> {}))
                .hasMessageContaining(LockProblem.INSIDE_SNAPSHOT.tag());
    }

    @Test
    void threadLocksOfAChildContextWin() {
        ThreadLocks own = ThreadLocks.of(locks);
        try (AnnotationConfigApplicationContext child = new AnnotationConfigApplicationContext()) {
            child.setParent(context);
            child.registerBean("own", ThreadLocks.class, () -> own);
            child.register(Injected.class);
            child.refresh();

            assertThat(child.getBean(Injected.class).locks()).isSameAs(own);
        }
    }

    @Test
    void successfulRetryInOneTransactionKeepsTheMinimumHoldTime() {
        Annotated form = context.getBean(Annotated.class);

        transactions.executeWithoutResult(status -> {
            assertThatThrownBy(() -> form.submit(() -> {
                        throw new IllegalStateException();
                    }))
                    .isInstanceOf(IllegalStateException.class);
            form.submit(() -> {});
        });

        assertThat(isLocked(LockRequest.of("submit"))).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "stock, , true, false",
        "stock, AFTER_METHOD, false, false",
        "stock, AFTER_TRANSACTION, true, true",
        "early, , false, false",
        "early, AFTER_TRANSACTION, false, false",
        "late, , true, false",
        "late, AFTER_METHOD, true, true"
    })
    void propertyOverridesAllButAsynchronousRequestsWithoutAReleaseTime(
            String name, @Nullable ReleaseTime release, boolean holds, boolean asyncHolds) {
        LockRequest request =
                release == null ? LockRequest.of(name) : LockRequest.of(name).withRelease(release);

        assertThat(isHeldAtCommit(request, () -> locks.run(request, () -> {}))).isEqualTo(holds);
        for (Api api : Api.values()) {
            assertThat(isHeldAtCommit(request, () -> hold(api, request, () -> {})))
                    .as("%s", api)
                    .isEqualTo(api == Api.ACQUIRE_ASYNC ? asyncHolds : holds);
        }
    }

    @ParameterizedTest
    @EnumSource
    void deferredReleaseIsImmediateWithoutATransaction(Api api) {
        hold(api, DEFERRED, () -> {});

        assertThat(isLocked(STOCK)).isFalse();
    }

    @Test
    void boundHandleWaitsForTheTransactionInWhichItIsClosed() {
        LockHandle handle = locks.acquire(DEFERRED);

        try (LockContext.Scope scope = handle.bind()) {
            assertThat(isHeldAtCommit(STOCK, handle::close)).isTrue();
        }
    }

    @Test
    void openHandleOutlastsItsTransaction() {
        try (LockHandle handle = transactions.execute(status -> locks.acquire(DEFERRED))) {
            assertThat(handle.isValid()).isTrue();
            assertThat(isLocked(STOCK)).isTrue();
        }
    }

    @Test
    void cancelledWaitWithAReleaseTimeLeavesNoLock() {
        try (LockHandle busy = locks.acquire(STOCK)) {
            assertThat(locks.acquireAsync(DEFERRED).toCompletableFuture().cancel(false))
                    .isTrue();
        }

        locks.acquire(STOCK).close();
    }

    @ParameterizedTest
    @EnumSource
    void runExtendsAnEnclosingHolding(Api api) {
        for (LockRequest request : List.of(STOCK, STOCK.withMode(LockMode.READ))) {
            assertThat(isHeldAtCommit(request, () -> hold(api, request, () -> locks.run(request, () -> {}))))
                    .isTrue();
        }
    }

    @ParameterizedTest
    @EnumSource
    void requestWithAReleaseTimeExtendsAnEnclosingHolding(Api api) {
        assertThat(isHeldAtCommit(STOCK, () -> hold(api, STOCK, () -> hold(api, DEFERRED, () -> {}))))
                .isTrue();
    }

    @Test
    void runAndAnnotationExtendAnAnnotationThatReleasesAfterItsMethod() {
        Annotated annotated = context.getBean(Annotated.class);

        assertThat(isHeldAtCommit(STOCK, () -> annotated.brief(() -> {}))).isFalse();
        assertThat(isHeldAtCommit(STOCK, () -> annotated.brief(annotated::ordinary)))
                .isTrue();
        assertThat(isHeldAtCommit(STOCK, () -> annotated.brief(() -> locks.run(STOCK, () -> {}))))
                .isTrue();
    }

    @Test
    void annotationExtendsAHandle() {
        LockRequest brief = STOCK.withRelease(ReleaseTime.AFTER_METHOD);

        assertThat(isHeldAtCommit(STOCK, () -> hold(Api.ACQUIRE, brief, context.getBean(Annotated.class)::ordinary)))
                .isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"EXCLUSIVE", "READ"})
    void runExtendsExactlyItsOwnKeys(LockMode mode) {
        LockRequest outer = LockRequest.keys("account", 1, 2).withMode(mode).withRelease(ReleaseTime.AFTER_METHOD);
        LockRequest inner = LockRequest.keys("account", 2, 3).withMode(mode);

        assertThat(isHeldAtCommit(inner, () -> {
                    hold(Api.ACQUIRE, outer, () -> locks.run(inner, () -> {}));
                    awaitFree(LockRequest.of("account", 1));
                }))
                .isTrue();
    }

    @Test
    void runInsideASnapshotCanBeRejected() {
        transactions.setIsolationLevel(TransactionDefinition.ISOLATION_REPEATABLE_READ);

        assertThatThrownBy(() -> transactions.executeWithoutResult(status -> locks.run(STOCK, () -> {})))
                .hasMessageContaining(LockProblem.INSIDE_SNAPSHOT.tag());
    }

    @Test
    void managerOfTheApplicationKnowsNoTransactions() {
        try (LockEngine own = LockEngine.start(store)) {
            assertThat(isHeldAtCommit(STOCK, () -> own.run(DEFERRED, () -> {}))).isFalse();
        }
    }

    @Test
    void threadLocksBeanSharesItsHoldings() {
        threadLocks.get(STOCK).lock();

        ThreadLocks.of(locks).get(STOCK).unlock();

        assertThat(isLocked(STOCK)).isFalse();
    }

    @Test
    void busyLockReportsAllRequestedKeys() {
        LockRequest both = LockRequest.keys("account", 1, 2).withWaitTime(Duration.ZERO);

        try (LockHandle busy = locks.acquire(LockRequest.of("account", 2))) {
            assertKeys(catchThrowable(() -> locks.run(both, () -> {})), both);
            assertKeys(catchThrowable(() -> locks.acquire(both)), both);
            assertKeys(
                    catchThrowable(() -> locks.acquireAsync(both)
                                    .toCompletableFuture()
                                    .join())
                            .getCause(),
                    both);
        }
    }

    @Test
    void mockedManagerRunsAnnotatedMethodsButNoActions() {
        List<String> ran = new ArrayList<>();

        new ApplicationContextRunner()
                .withPropertyValues("distlock.store=memory")
                .withBean(LockManager.class, () -> mock(LockManager.class))
                .withUserConfiguration(Annotated.class, Infrastructure.class)
                .run(mocked -> {
                    mocked.getBean(Annotated.class).brief(() -> ran.add("method"));
                    mocked.getBean(LockManager.class).run(STOCK, () -> ran.add("action"));
                });

        assertThat(ran).containsExactly("method");
    }

    private static void assertKeys(Throwable failure, LockRequest request) {
        assertThat(failure).isInstanceOfSatisfying(LockNotAcquiredException.class, busy -> assertThat(busy.keys())
                .isEqualTo(request.keys()));
    }

    private void failUnderLock(IOException failure) throws IOException {
        locks.run(STOCK, () -> {
            throw failure;
        });
    }

    private void hold(Api api, LockRequest request, Runnable work) {
        switch (api) {
            case ACQUIRE -> hold(locks.acquire(request), work);
            case TRY_ACQUIRE -> hold(locks.tryAcquire(request).orElseThrow(), work);
            case ACQUIRE_ASYNC ->
                hold(locks.acquireAsync(request).toCompletableFuture().join(), work);
            case THREAD_LOCK -> {
                assertThat(threadLocks.get(request).tryLock()).isTrue();
                work.run();
                threadLocks.get(request).unlock();
            }
        }
    }

    private static void hold(LockHandle handle, Runnable work) {
        try (handle;
                LockContext.Scope scope = handle.bind()) {
            work.run();
        }
    }

    /** Also asserts that the lock ends with the transaction. */
    private boolean isHeldAtCommit(LockRequest request, Runnable work) {
        AtomicBoolean held = new AtomicBoolean();
        commit(work, () -> held.set(isLocked(request)));
        awaitFree(request);
        return held.get();
    }

    private void assertCommitFails(Runnable work) {
        AtomicBoolean committed = new AtomicBoolean();
        assertThatThrownBy(() -> commit(work, () -> committed.set(true))).isInstanceOf(LockLostException.class);
        assertThat(committed).isFalse();
    }

    private void commit(Runnable work, Runnable afterCommit) {
        transactions.executeWithoutResult(status -> {
            work.run();
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    afterCommit.run();
                }
            });
        });
    }

    private boolean isLocked(LockRequest request) {
        return request.keys().stream().allMatch(locks::isLocked);
    }

    private void awaitFree(LockRequest request) {
        await().atMost(TestTimeout.LIMIT).pollDelay(Duration.ZERO).until(() -> request.keys().stream()
                .noneMatch(locks::isLocked));
    }

    private static void lose(LockHandle handle) {
        store.forceRelease(handle.key(), handle.fencingToken());
        await().atMost(TestTimeout.LIMIT).pollDelay(Duration.ZERO).until(() -> !handle.isValid());
    }

    private static long token() {
        return LockHandle.current().orElseThrow().fencingToken();
    }

    @ImportAutoConfiguration({
        DistlockAutoConfiguration.class,
        DistlockAdviceAutoConfiguration.class,
        DistlockTransactionAutoConfiguration.class
    })
    static class Infrastructure {}

    record Injected(ThreadLocks locks) {}

    static class Annotated {

        @DistributedLock(name = "submit", minHoldTime = "1h", holdOnFailure = false)
        public void submit(Runnable work) {
            work.run();
        }

        @DistributedLock("stock")
        public void ordinary() {}

        @DistributedLock(name = "stock", release = ReleaseTime.AFTER_METHOD)
        public void brief(Runnable work) {
            work.run();
        }
    }
}
