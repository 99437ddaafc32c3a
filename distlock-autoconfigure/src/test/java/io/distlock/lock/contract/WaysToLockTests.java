package io.distlock.lock.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.LockProblem;
import io.distlock.lock.InvalidLockKeyException;
import io.distlock.lock.LockContext;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockLostException;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockMode;
import io.distlock.lock.LockRequest;
import io.distlock.lock.LockUpgradeException;
import io.distlock.lock.ReleaseTime;
import io.distlock.lock.concurrent.ThreadLock;
import io.distlock.lock.concurrent.ThreadLocks;
import io.distlock.lock.contract.LockedMethods.Sku;
import io.distlock.lock.contract.Way.Lock;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * The contract of all {@linkplain Way ways to lock}. A case has the annotation's result, reports a problem, or is in the lock guide's table of
 * differences. A problem that a case does not expect fails it.
 */
class WaysToLockTests {

    private static Shop shop;

    private final LockManager locks = shop.locks;
    private final LockedMethods methods = shop.methods;
    private final String id = UUID.randomUUID().toString();
    private final Lock stock = lock("stock", id, methods::stock);

    @BeforeAll
    static void start() {
        shop = new Shop(UnaryOperator.identity());
    }

    @AfterAll
    static void stop() {
        shop.close();
    }

    @AfterEach
    void nothingElseIsReportedOrBound() {
        shop.assertReported();
        assertThat(LockContext.current().handles()).isEmpty();
    }

    static Stream<Arguments> pairs() {
        return Stream.of(Way.values())
                .flatMap(first -> Stream.of(Way.values()).map(second -> Arguments.of(first, second)));
    }

    // Keys

    @ParameterizedTest
    @MethodSource("pairs")
    void plainValueIsOneLock(Way holder, Way rival) {
        for (Object key : List.of(
                "a:b",
                "Jo.Doe@cafe",
                "jo@example.com",
                "f(x) [1]",
                "Report(year=2024).pdf",
                "[Smith, J] paper",
                7L,
                true,
                UUID.randomUUID(),
                LockMode.READ,
                LocalDate.EPOCH)) {
            assertExcludes(holder, rival, lock("stock", key, methods::stock));
        }
    }

    @ParameterizedTest
    @MethodSource("pairs")
    void compositeKeyIsOneLock(Way holder, Way rival) {
        assertExcludes(
                holder, rival, new Lock(locks, LockRequest.of("pair", id, 7), work -> methods.composite(id, 7, work)));
    }

    @ParameterizedTest
    @EnumSource
    void severalKeysLockEachKeyAndNoOther(Way rival) {
        List<String> keys = List.of(id, "second");
        Lock both = new Lock(locks, LockRequest.keys("stock", keys), work -> methods.several(keys, work));

        for (Way holder : List.of(Way.ANNOTATION, Way.RUN, Way.CALL, Way.HANDLE)) {
            holder.hold(both, () -> {
                assertThat(rival.isExcludedFrom(stock)).isTrue();
                assertThat(rival.isExcludedFrom(lock("stock", "third", methods::stock)))
                        .isFalse();
            });
        }
    }

    @ParameterizedTest
    @MethodSource("pairs")
    void wrappedValueIsOneLock(Way holder, Way rival) {
        for (Object key : List.of(new Sku(id), Optional.of(id), Optional.of(new Sku(id)), new Label(id), Size.LARGE)) {
            assertExcludes(holder, rival, lock("item", key, methods::item));
        }
    }

    @ParameterizedTest
    @MethodSource("pairs")
    void recordIsOneLockIfBothSidesUseItsValueOrItsText(Way holder, Way rival) {
        Sku sku = new Sku(id);

        assertExcludes(holder, rival, new Lock(locks, stock.request(), work -> methods.stock(sku, work)));
        assertExcludes(
                holder,
                rival,
                new Lock(locks, LockRequest.of("text", sku.toString()), work -> methods.text(sku, work)));
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "ANNOTATION")
    void recordIsOneLockWithoutAnAnnotation(Way way) {
        assertExcludes(way, Way.RUN, inCode("code", new Sku(id)));
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "ANNOTATION")
    void identityInAKeyIsRejectedEachTime(Way way) {
        Object order = new Order();

        for (Object key : List.of(
                order,
                order,
                "order-" + order,
                "order_" + order + "_1",
                Optional.of(order),
                List.of(id, new byte[1]))) {
            assertRejected(way, inCode("code", key), LockProblem.IDENTITY_KEY_IN_CODE);
        }
    }

    @ParameterizedTest
    @EnumSource
    @SuppressWarnings("ObjectToString") // the mistake under test
    void identityIsRejectedInCodeAfterItsAnnotationWasRejected(Way way) {
        Lock item = lock("item", "order-" + new Order(), methods::item);

        assertRejected(Way.ANNOTATION, item, LockProblem.IDENTITY_KEY);
        assertRejected(way, item, way == Way.ANNOTATION ? LockProblem.IDENTITY_KEY : LockProblem.IDENTITY_KEY_IN_CODE);
    }

    @ParameterizedTest
    @MethodSource("pairs")
    void listOfTheKeyPartsIsOneLock(Way holder, Way rival) {
        List<Object> parts = List.of(new Sku(id), 7);

        assertExcludes(holder, rival, lock("pair", parts, (any, work) -> methods.composite(id, 7, work)));
        assertExcludes(holder, rival, lock("pair", parts, (any, work) -> methods.pairs(List.of(parts), work)));
    }

    @Test
    void annotationDoesNotCallToStringInsideATransaction() {
        shop.commit(() -> methods.label(Translated.LARGE, this::order));

        assertThat(orders()).isOne();
    }

    @Test
    void emptyKeyIsRejected() {
        assertThatThrownBy(() -> methods.stock("", () -> {})).isInstanceOf(InvalidLockKeyException.class);
        assertThatThrownBy(() -> LockRequest.of("stock", "")).isInstanceOf(InvalidLockKeyException.class);
    }

    // Results

    @ParameterizedTest
    @EnumSource
    void exceptionPassesAndReleases(Way way) {
        RuntimeException failure = new IllegalStateException();

        assertThatThrownBy(() -> way.hold(stock, () -> {
                    throw failure;
                }))
                .isSameAs(failure);

        assertThat(way.isExcludedFrom(stock)).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void annotationHoldsUntilItsFutureCompletes(Way rival) {
        CompletableFuture<String> work = new CompletableFuture<>();
        CompletableFuture<String> result = methods.later(id, work);
        await().atMost(TestTimeout.LIMIT).pollDelay(Duration.ZERO).until(() -> work.getNumberOfDependents() > 0);

        assertThat(rival.isExcludedFrom(stock)).isTrue();

        work.complete("done");
        assertThat(result.join()).isEqualTo("done");
    }

    // Modes and stores

    @ParameterizedTest
    @MethodSource("pairs")
    void readersShareAndWritersExclude(Way holder, Way rival) {
        holder.hold(read(), () -> {
            assertThat(rival.isExcludedFrom(read())).isFalse();
            assertThat(rival.isExcludedFrom(write())).isTrue();
        });
        holder.hold(write(), () -> assertThat(rival.isExcludedFrom(read())).isTrue());
    }

    @ParameterizedTest
    @MethodSource("pairs")
    void readerCannotUpgrade(Way outer, Way inner) {
        outer.hold(read(), () -> assertThatThrownBy(() -> inner.hold(write(), () -> {}))
                .isInstanceOf(LockUpgradeException.class));
    }

    @ParameterizedTest
    @CsvSource({"WRITE, READ", "EXCLUSIVE, READ", "READ, WRITE"})
    void unlockOfAViewThatWasNotLockedIsRejected(LockMode locked, LockMode unlocked) {
        assertThat(view(locked).tryLock()).isTrue();

        assertThat(view(unlocked).isHeldByCurrentThread()).isFalse();
        assertThatThrownBy(view(unlocked)::unlock).hasMessageContaining(LockProblem.UNLOCK_OF_OTHER_MODE.tag());

        assertThat(Way.RUN.isExcludedFrom(stock)).isTrue();
        view(locked).unlock();
        shop.assertReported(LockProblem.UNLOCK_OF_OTHER_MODE);
    }

    @ParameterizedTest
    @CsvSource({"WRITE, READ", "READ, WRITE", "EXCLUSIVE, EXCLUSIVE"})
    void writerThatAlsoReadsUnlocksInAnyOrder(LockMode first, LockMode second) {
        assertThat(view(LockMode.WRITE).tryLock()).isTrue();
        assertThat(view(LockMode.READ).tryLock()).isTrue();

        view(first).unlock();
        view(second).unlock();

        shop.assertReported();
    }

    @Test
    void readerHoldsOnlyTheReadView() {
        ThreadLocks views = shop.threadLocks();
        ThreadLock reader = views.get(read().request());
        reader.lock();
        try {
            assertThat(reader.isHeldByCurrentThread()).isTrue();
            assertThat(views.get(write().request()).isHeldByCurrentThread()).isFalse();
            assertThat(views.get(stock.request()).isHeldByCurrentThread()).isFalse();
        } finally {
            reader.unlock();
        }

        shop.assertReported();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "ANNOTATION")
    void nameOfAnOptimisticLockIsRejectedEachTime(Way way) {
        shop.versions().resource(LockKey.of("versioned", id), shop.versions().defaults());

        assertRejected(way, inCode("versioned", id), LockProblem.MIXED_MODES);
        assertRejected(way, inCode("versioned", id), LockProblem.MIXED_MODES);
    }

    @ParameterizedTest
    @MethodSource("pairs")
    void storePropertyAndNamedDefaultStoreGiveOneLock(Way holder, Way rival) {
        assertExcludes(holder, rival, lock("moved", id, methods::moved));
        assertExcludes(holder, rival, lock("named", id, methods::defaultStore));
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "ANNOTATION")
    void storeThatOnlyTheAnnotationNamesIsRejectedEachTime(Way way) {
        Lock split = lock("split", id, methods::otherStore);

        assertRejected(way, split, LockProblem.MIXED_STORES);
        Way.ANNOTATION.hold(split, () -> {});
        assertRejected(way, split, LockProblem.MIXED_STORES);
    }

    @Test
    void storeAndKeyOfAnOptimisticLockAreCheckedToo() {
        assertThatThrownBy(() -> shop.versions().resource(LockKey.of("split-version")))
                .hasMessageContaining(LockProblem.MIXED_STORES.tag());
        assertThatThrownBy(() -> shop.versions().resource(LockKey.of("room", new Order())))
                .hasMessageContaining(LockProblem.IDENTITY_KEY_IN_CODE.tag());

        shop.assertReported(LockProblem.MIXED_STORES, LockProblem.IDENTITY_KEY_IN_CODE);
    }

    // Nesting and fencing tokens

    @ParameterizedTest
    @MethodSource("pairs")
    void nestedCallReentersWithTheSameToken(Way outer, Way inner) {
        outer.hold(stock, () -> {
            long token = current().fencingToken();
            inner.hold(stock, () -> assertThat(current().fencingToken()).isEqualTo(token));
            assertThat(inner.isExcludedFrom(stock)).isTrue();
        });
    }

    @ParameterizedTest
    @MethodSource("pairs")
    void laterHolderHasAHigherToken(Way first, Way second) {
        List<Long> tokens = new ArrayList<>();

        first.hold(stock, () -> tokens.add(current().fencingToken()));
        second.hold(stock, () -> tokens.add(current().fencingToken()));

        assertThat(tokens.get(1)).isGreaterThan(tokens.get(0));
    }

    @ParameterizedTest
    @MethodSource("pairs")
    void currentHandleReturnsToTheOuterOfTwoCalls(Way outer, Way inner) {
        shop.commit(() -> outer.hold(stock, () -> {
            inner.hold(
                    lock("audit", id, methods::audit),
                    () -> assertThat(current().key().name()).isEqualTo("audit"));
            Set<Way> calls = Set.of(Way.ANNOTATION, Way.RUN, Way.CALL);
            boolean returns = calls.contains(outer) || !calls.contains(inner);
            assertThat(current().key().name()).isEqualTo(returns ? "stock" : "audit");
        }));
    }

    @ParameterizedTest
    @EnumSource(names = {"ANNOTATION", "RUN"})
    void callbackAndCapturedContextOfANestedCallKeepItsHandle(Way way) {
        List<String> seen = new ArrayList<>();
        List<LockContext> captured = new ArrayList<>();

        way.hold(
                stock,
                () -> shop.commit(() -> {
                    way.hold(lock("audit", id, methods::audit), () -> {
                        captured.add(LockContext.current());
                        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                            @Override
                            public void beforeCommit(boolean readOnly) {
                                seen.add(current().key().name());
                            }
                        });
                    });
                    try (LockContext.Scope worker = captured.get(0).attach()) {
                        seen.add(current().key().name());
                    }
                    seen.add(current().key().name());
                }));

        assertThat(seen).containsExactly("audit", "stock", "audit");
    }

    @Test
    void currentHandleNeverReturnsToACallThatHasEnded() {
        shop.commit(() -> {
            Way.HANDLE.hold(stock, () -> Way.RUN.hold(inCode("first", id), () -> {}));
            Way.RUN.hold(inCode("last", id), () -> {});

            assertThat(current().key().name()).isEqualTo("last");
        });
    }

    @ParameterizedTest
    @EnumSource
    void staleTokenPreventsTheCommit(Way way) {
        shop.jdbc.update(
                "insert into distlock_fence values (?, ?)",
                stock.request().key().id(),
                Long.MAX_VALUE);

        assertThatThrownBy(() -> shop.commit(() -> way.hold(stock, this::order)))
                .isInstanceOf(LockLostException.class);

        assertThat(orders()).isZero();
    }

    @Test
    void staleTokenOfAnUnboundHandlePreventsALaterCommit() {
        try (LockHandle handle = locks.acquire(stock.request())) {
            shop.commit(() -> shop.commit(this::order));
            shop.jdbc.update("delete from distlock_fence");
            shop.jdbc.update(
                    "insert into distlock_fence values (?, ?)", handle.key().id(), Long.MAX_VALUE);

            assertThatThrownBy(() -> shop.commit(this::order)).isInstanceOf(LockLostException.class);
        }

        assertThat(orders()).isOne();
    }

    // Transactions and losses

    @ParameterizedTest
    @MethodSource("pairs")
    void lockLastsUntilTheTransactionEnds(Way holder, Way rival) {
        shop.commit(() -> {
            holder.hold(stock, this::order);
            assertThat(rival.isExcludedFrom(stock)).isTrue();
        });

        await().atMost(TestTimeout.LIMIT).pollDelay(Duration.ZERO).until(() -> !rival.isExcludedFrom(stock));
    }

    @ParameterizedTest
    @EnumSource
    void lossPreventsTheCommitOfTheEnclosingTransaction(Way way) {
        assertThatThrownBy(() -> shop.commit(() -> {
                    List<LockHandle> held = new ArrayList<>();
                    way.hold(stock, () -> {
                        order();
                        held.add(current());
                    });
                    shop.lose(held.get(0));
                }))
                .isInstanceOf(LockLostException.class);

        assertThat(orders()).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void lossPreventsTheCommitOfATransactionInside(Way way) {
        assertThatThrownBy(() -> way.hold(stock, this::orderAfterALoss))
                .isInstanceOf(LockLostException.class)
                .hasMessageNotContaining("already committed");

        assertThat(orders()).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"ANNOTATION", "RUN", "CALL"})
    void lossAfterACommitSaysThatWorkHasCommitted(Way way) {
        assertThatThrownBy(() -> way.hold(stock, () -> {
                    shop.commit(this::order);
                    shop.loseCurrentLock();
                }))
                .isInstanceOf(LockLostException.class)
                .hasMessageContaining("already committed");

        assertThat(orders()).isOne();
    }

    @Test
    void transactionalMethodReturnsAfterALossThatFollowsItsCommit() {
        methods.inNewTransaction(id, () -> {
            order();
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    shop.loseCurrentLock();
                }
            });
        });

        assertThat(orders()).isOne();
    }

    @ParameterizedTest
    @EnumSource
    void lockInsideASnapshotIsRejected(Way way) {
        assertThatThrownBy(() -> shop.inSnapshot(() -> way.hold(stock, this::order)))
                .hasMessageContaining(LockProblem.INSIDE_SNAPSHOT.tag());

        shop.assertReported(LockProblem.INSIDE_SNAPSHOT);
    }

    @ParameterizedTest
    @EnumSource
    void rejectedLockIsNotKeptForTheNextAttempt(Way way) {
        shop.inSnapshot(() -> {
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThatThrownBy(() -> way.hold(stock, this::order))
                        .hasMessageContaining(LockProblem.INSIDE_SNAPSHOT.tag());
                assertThat(locks.isLocked(stock.request().key())).isFalse();
            }
        });

        shop.assertReported(LockProblem.INSIDE_SNAPSHOT);
    }

    @Test
    void lockThatReturnsFromAnotherThreadIntoASnapshotIsRejected() {
        LockHandle handedOff = locks.acquire(stock.request());

        shop.inSnapshot(() -> {
            CompletableFuture.runAsync(handedOff::close, task -> new Thread(task, "worker").start())
                    .join();

            assertRejectedInSnapshot();
            assertRejectedInSnapshot();
        });
    }

    private void assertRejectedInSnapshot() {
        assertThatThrownBy(() -> Way.RUN.hold(stock, this::order))
                .hasMessageContaining(LockProblem.INSIDE_SNAPSHOT.tag());
        shop.assertReported(LockProblem.INSIDE_SNAPSHOT);
    }

    @Test
    void lockAroundANewTransactionInsideASnapshotIsAccepted() {
        shop.inSnapshot(() -> methods.inNewTransaction(id, this::order));
        shop.assertReported();

        shop.inSnapshot(
                () -> locks.run(stock.request().withRelease(ReleaseTime.AFTER_METHOD), () -> shop.commit(this::order)));
        shop.assertReported();

        assertThat(orders()).isEqualTo(2);
    }

    @Test
    void optimisticLockInsideASnapshotIsRejected() {
        assertThatThrownBy(() -> shop.inSnapshot(() -> methods.optimistic(id, this::order)))
                .hasMessageContaining(LockProblem.INSIDE_SNAPSHOT.tag());

        assertThat(orders()).isZero();
        shop.assertReported(LockProblem.INSIDE_SNAPSHOT);
    }

    @Test
    void optimisticLockThatAnOuterAttemptCoversIsNotReported() {
        methods.optimistic(id, () -> shop.inSnapshot(() -> methods.optimistic(id, this::order)));

        shop.assertReported();
    }

    @Test
    void annotatedMethodExtendsAnOuterLockThatWouldEndEarlier() {
        LockRequest brief = stock.request().withRelease(ReleaseTime.AFTER_METHOD);

        shop.commit(() -> {
            locks.run(brief, () -> methods.inNewTransaction(id, this::order));
            assertThat(Way.RUN.isExcludedFrom(stock)).isFalse();

            locks.run(brief, () -> methods.stock(id, this::order));
            assertThat(Way.RUN.isExcludedFrom(stock)).isTrue();
        });

        assertThat(orders()).isEqualTo(2);
    }

    // Minimum hold time

    @ParameterizedTest
    @MethodSource("pairs")
    void minHoldTimeOutlastsTheCall(Way holder, Way rival) {
        Lock form = new Lock(
                locks,
                LockRequest.of("form", id).withMinHoldTime(Duration.ofHours(1)),
                work -> methods.minHold(id, work));

        holder.hold(form, () -> {});

        assertThat(rival.isExcludedFrom(form)).isTrue();
    }

    @Test
    void holdIsKeptIfAnEarlierTransactionHasCommitted() {
        methods.submit(id, () -> {
            shop.commit(this::order);
            shop.rollBack();
        });

        assertThat(locks.isLocked(LockKey.of("submit", id))).isTrue();
    }

    @Test
    void holdIsSkippedIfEarlierTransactionsHaveOnlyRead() {
        TransactionTemplate readOnly = shop.newTransaction();
        readOnly.setReadOnly(true);

        methods.submit(id, () -> {
            readOnly.executeWithoutResult(status -> {});
            shop.rollBack();
        });

        assertThat(locks.isLocked(LockKey.of("submit", id))).isFalse();
    }

    // Decorators

    @Test
    void decoratorKeepsEachLockUntilTheCommit() {
        try (Shop decorated = new Shop(Decorator::new)) {
            for (Way way : Way.values()) {
                Lock lock = new Lock(
                        decorated.locks, LockRequest.of("stock", way), work -> decorated.methods.stock(way, work));
                decorated.commit(() -> {
                    way.hold(lock, () -> {});
                    assertThat(way.isExcludedFrom(lock)).isTrue();
                });
            }
            decorated.assertReported();
        }
    }

    private static void assertExcludes(Way holder, Way rival, Lock lock) {
        holder.hold(
                lock,
                () -> assertThat(rival.isExcludedFrom(lock)).as("while held").isTrue());
        assertThat(rival.isExcludedFrom(lock)).as("after the release").isFalse();
    }

    private void assertRejected(Way way, Lock lock, LockProblem problem) {
        assertThatThrownBy(() -> way.hold(lock, this::order)).hasMessageContaining(problem.tag());

        assertThat(orders()).isZero();
        assertThat(locks.isLocked(lock.request().key())).isFalse();
        shop.assertReported(problem);
    }

    private Lock lock(String name, Object key, BiConsumer<Object, Runnable> method) {
        return new Lock(locks, LockRequest.of(LockKey.of(name, key)), work -> method.accept(key, work));
    }

    private Lock inCode(String name, Object key) {
        return lock(name, key, (any, work) -> {
            throw new AssertionError("Not an annotated lock");
        });
    }

    private ThreadLock view(LockMode mode) {
        return shop.threadLocks().get(stock.request().withMode(mode));
    }

    private Lock read() {
        return new Lock(locks, stock.request().withMode(LockMode.READ), work -> methods.read(id, work));
    }

    private Lock write() {
        return new Lock(locks, stock.request().withMode(LockMode.WRITE), work -> methods.write(id, work));
    }

    private void order() {
        shop.jdbc.update("insert into orders values (?)", id);
    }

    private void orderAfterALoss() {
        shop.commit(() -> {
            shop.loseCurrentLock();
            order();
        });
    }

    private int orders() {
        return shop.jdbc.queryForList("select id from orders where id = ?", id).size();
    }

    private static LockHandle current() {
        return LockHandle.current().orElseThrow();
    }

    static final class Order {}

    record Label(String code) {
        @Override
        public String toString() {
            return "label-" + code;
        }
    }

    enum Size {
        LARGE;

        @Override
        public String toString() {
            return "L";
        }
    }

    /** Its text comes from a lookup that joins the current transaction, and fails. */
    enum Translated {
        LARGE;

        @Override
        public String toString() {
            return new TransactionTemplate(shop.newTransaction().getTransactionManager()).execute(status -> {
                throw new IllegalStateException("No translation");
            });
        }
    }

    /** Implements only the abstract methods. */
    static class Decorator implements LockManager {

        private final LockManager delegate;

        Decorator(LockManager delegate) {
            this.delegate = delegate;
        }

        @Override
        public Optional<LockHandle> tryAcquire(LockRequest request) {
            return delegate.tryAcquire(request);
        }

        @Override
        public boolean isLocked(LockKey key) {
            return delegate.isLocked(key);
        }

        @Override
        public <T, E extends Exception> T call(LockRequest request, LockedCallable<T, E> action) throws E {
            return delegate.call(request, action);
        }

        @Override
        public LockHandle acquire(LockRequest request) {
            return delegate.acquire(request);
        }

        @Override
        public CompletionStage<LockHandle> acquireAsync(LockRequest request) {
            return delegate.acquireAsync(request);
        }
    }
}
