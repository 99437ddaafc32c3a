package io.distlock.lock.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.LockProblem;
import io.distlock.lock.LockContext;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockLostException;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockNotAcquiredException;
import io.distlock.lock.LockRequest;
import io.distlock.lock.ReleaseTime;
import io.distlock.lock.concurrent.ThreadLocks;
import io.distlock.lock.engine.LockEngine;
import io.distlock.lock.memory.MemoryLockStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import kotlinx.coroutines.flow.FlowKt;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Mono;

/** The bean and a plain manager treat the result of an action alike. */
class ResultsOfCallTests {

    private static Shop shop;
    private static MemoryLockStore store;
    private static LockEngine engine;

    private final LockRequest request =
            LockRequest.of("stock", UUID.randomUUID()).withWaitTime(TestTimeout.LIMIT);
    private final CompletableFuture<String> work = new CompletableFuture<>();

    enum Manager {
        BEAN,
        PLAIN;

        LockManager locks() {
            return this == BEAN ? shop.locks : engine;
        }

        void lose(LockHandle handle) {
            store.forceRelease(handle.key(), handle.fencingToken());
            shop.lose(handle);
        }
    }

    @BeforeAll
    static void start() {
        shop = new Shop(UnaryOperator.identity());
        store = MemoryLockStore.create();
        engine = LockEngine.start(store);
    }

    @AfterAll
    static void stop() {
        engine.close();
        store.close();
        shop.close();
    }

    @AfterEach
    void nothingIsLeft() {
        shop.assertReported();
        assertThat(LockContext.current().handles()).isEmpty();
        await().atMost(TestTimeout.LIMIT)
                .pollDelay(Duration.ZERO)
                .until(() -> !isLocked(Manager.BEAN) && !isLocked(Manager.PLAIN));
    }

    @ParameterizedTest
    @EnumSource
    void futuresLoseNoIncrement(Manager manager) {
        AtomicInteger counter = new AtomicInteger();
        ExecutorService workers = Executors.newFixedThreadPool(4);
        var later = CompletableFuture.delayedExecutor(1, TimeUnit.MILLISECONDS, workers);
        List<CompletableFuture<Void>> results = new ArrayList<>();
        try {
            for (int i = 0; i < 100; i++) {
                results.add(manager.locks().call(request, () -> CompletableFuture.supplyAsync(counter::get, workers)
                        .thenAcceptAsync(read -> counter.set(read + 1), later)));
            }
            results.forEach(CompletableFuture::join);
        } finally {
            workers.shutdown();
        }

        assertThat(counter).hasValue(100);
    }

    @ParameterizedTest
    @EnumSource
    void lockIsHeldUntilTheStageCompletes(Manager manager) {
        CompletionStage<String> result = manager.locks().call(request, work::minimalCompletionStage);

        assertThat(isLocked(manager)).isTrue();
        assertThat(LockHandle.current()).isEmpty();
        work.complete("done");
        assertThat(result).isCompletedWithValue("done");
        manager.locks().run(request.withWaitTime(Duration.ZERO), () -> {});
    }

    @ParameterizedTest
    @EnumSource
    void failureOfTheStageIsPassedOn(Manager manager) {
        RuntimeException failure = new IllegalStateException();
        CompletableFuture<String> result = manager.locks().call(request, () -> work);

        work.completeExceptionally(failure);

        assertThatThrownBy(result::join).cause().isSameAs(failure);
    }

    @ParameterizedTest
    @EnumSource
    void lossFailsTheResult(Manager manager) {
        List<LockHandle> handles = new ArrayList<>();
        CompletableFuture<String> result = manager.locks().call(request, () -> {
            handles.add(LockHandle.current().orElseThrow());
            return Mono.fromFuture(work).toFuture();
        });

        manager.lose(handles.get(0));
        work.complete("done");

        assertThatThrownBy(result::join).hasCauseInstanceOf(LockLostException.class);
    }

    @ParameterizedTest
    @EnumSource
    void cancellationReleasesOnlyWorkThatItStops(Manager manager) {
        AtomicBoolean isStopped = new AtomicBoolean();
        Mono<String> stoppable = Mono.<String>never().doOnCancel(() -> isStopped.set(true));

        manager.locks().call(request, stoppable::toFuture).cancel(true);
        manager.locks().call(request, () -> work).cancel(true);

        assertThat(isStopped).isTrue();
        assertThat(isLocked(manager)).isTrue();
        work.complete("done");
    }

    @ParameterizedTest
    @EnumSource
    void stageOutlastsTheCallThatItHasReentered(Manager manager) {
        LockManager locks = manager.locks();

        for (ReleaseTime release : ReleaseTime.values()) {
            CompletableFuture<String> inner = new CompletableFuture<>();
            LockRequest timed = request.withRelease(release);
            locks.run(timed, () -> {
                var unused = locks.call(timed, () -> inner);
            });

            assertThat(isLocked(manager)).as("%s", release).isTrue();
            inner.complete("done");
        }
    }

    @ParameterizedTest
    @EnumSource
    void futureOfASpecificTypeIsReturnedAndFollowed(Manager manager) {
        OwnFuture own = new OwnFuture();
        FutureTask<String> task = new FutureTask<>(() -> "done");

        OwnFuture returned = manager.locks().call(request, () -> own);
        assertThat(returned).isSameAs(own);
        assertThat(isLocked(manager)).isTrue();
        own.complete("done");

        assertThat(manager.locks().call(request, () -> task)).isSameAs(task);
        assertThat(isLocked(manager)).isTrue();
        task.run();
    }

    @ParameterizedTest
    @EnumSource
    void finishedResultIsReturnedAndReleasesAtOnce(Manager manager) {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        Future<?> reminder = timer.schedule(() -> {}, 1, TimeUnit.HOURS);
        timer.shutdownNow();

        for (Object result : List.of(
                CompletableFuture.completedFuture("done"),
                CompletableFuture.failedStage(new IllegalStateException()),
                new Job(),
                reminder)) {
            assertThat(manager.locks().call(request, () -> result)).isSameAs(result);
            assertThat(isLocked(manager)).isFalse();
        }
    }

    @ParameterizedTest
    @EnumSource
    void lazyResultIsRejected(Manager manager) {
        for (Object result : List.of(Mono.never(), FlowKt.emptyFlow(), (Callable<String>) () -> "late")) {
            assertThatThrownBy(() -> manager.locks().call(request, () -> result))
                    .hasMessageContaining(LockProblem.LAZY_RESULT.tag());

            assertThat(isLocked(manager)).isFalse();
        }
        if (manager == Manager.BEAN) {
            shop.assertReported(LockProblem.LAZY_RESULT);
        }
    }

    @ParameterizedTest
    @EnumSource
    void streamIsRejectedAndClosed(Manager manager) {
        AtomicBoolean isClosed = new AtomicBoolean();
        Stream<String> stream = Stream.of("late").onClose(() -> isClosed.set(true));

        assertThatThrownBy(() -> manager.locks().call(request, () -> stream))
                .hasMessageContainingAll(LockProblem.LAZY_RESULT.tag(), "has already run");

        assertThat(isClosed).isTrue();
        if (manager == Manager.BEAN) {
            shop.assertReported(LockProblem.LAZY_RESULT);
        }
    }

    @ParameterizedTest
    @EnumSource
    void completionFromOutsideLetsTheWorkContinue(Manager manager) {
        CompletableFuture<String> stoppable = Mono.<String>never().toFuture();

        manager.locks().call(request, () -> stoppable).completeExceptionally(new IllegalStateException());
        assertThat(stoppable.complete("late")).as("was still running").isTrue();

        manager.locks().call(request, () -> work).complete("default");
        assertThat(isLocked(manager)).isTrue();
        work.complete("done");
    }

    @ParameterizedTest
    @EnumSource
    void callerThatHasSeenTheResultFindsTheLockFree(Manager manager) {
        LockManager locks = manager.locks();
        LockRequest atOnce = request.withWaitTime(Duration.ZERO);
        for (int i = 0; i < 20; i++) {
            locks.call(atOnce, () -> new FutureTask<>(() -> "done")).run();
        }
        assertThat(isLocked(manager)).isFalse();

        OwnFuture own = locks.call(atOnce, OwnFuture::new);
        CompletableFuture<String> next = own.thenApply(value -> locks.call(atOnce, () -> value));
        own.complete("done");
        assertThat(next).isCompletedWithValue("done");
    }

    @Test
    void unlimitedWaitForAStageOfTheSameTransactionFails() {
        shop.commit(() -> {
            var unused = shop.locks.call(request, () -> work);

            assertThatThrownBy(() -> ThreadLocks.of(shop.locks).get(request).lock())
                    .isInstanceOf(LockNotAcquiredException.class);
            work.complete("done");
        });
    }

    @Test
    void futuresOfOneTransactionLoseNoIncrement() {
        AtomicInteger counter = new AtomicInteger();
        var later = CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS);

        shop.commit(() -> Stream.generate(
                        () -> shop.locks.call(request, () -> CompletableFuture.completedFuture(counter.get())
                                .thenAcceptAsync(read -> counter.set(read + 1), later)))
                .limit(4)
                .toList()
                .forEach(CompletableFuture::join));

        assertThat(counter).hasValue(4);
    }

    @Test
    void unfinishedStageRefusesItsSiblingsButNotNestedCalls() {
        LockRequest brief = request.withWaitTime(Duration.ofMillis(10));

        shop.commit(() -> {
            var unused = shop.locks.call(brief, () -> {
                CompletableFuture<String> first = shop.locks.call(brief, () -> work);
                return first.thenCombine(shop.locks.call(brief, () -> work), String::concat);
            });

            try {
                assertThatThrownBy(() -> shop.locks.run(brief, () -> {})).isInstanceOf(LockNotAcquiredException.class);
                assertThat(shop.locks.tryAcquire(brief)).isEmpty();
            } finally {
                work.complete("done");
            }
            shop.locks.run(brief, () -> {});
        });
    }

    @Test
    void lockLastsUntilBothTheStageAndTheTransactionHaveEnded() {
        CompletableFuture<String> early = new CompletableFuture<>();

        shop.commit(() -> {
            var unused = shop.locks.call(request, () -> early);
            early.complete("done");
            assertThat(isLocked(Manager.BEAN)).isTrue();
        });
        assertThat(isLocked(Manager.BEAN)).isFalse();

        shop.commit(() -> {
            var unused = shop.locks.call(request, () -> work);
        });
        assertThat(isLocked(Manager.BEAN)).isTrue();
        work.complete("done");
    }

    @Test
    void actionThatHasReleasedItsLockGetsNoLoss() {
        CompletableFuture<String> result = shop.locks.call(request, () -> {
            LockHandle.current().orElseThrow().close();
            return work;
        });

        work.complete("done");

        assertThat(result).isCompletedWithValue("done");
    }

    private boolean isLocked(Manager manager) {
        return manager.locks().isLocked(request.key());
    }

    private record Job() implements Callable<String> {

        @Override
        public String call() {
            return "data";
        }
    }

    static final class OwnFuture extends CompletableFuture<String> {}
}
