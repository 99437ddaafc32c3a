package io.distlock.annotations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import io.distlock.lock.ReleaseTime;
import io.distlock.txn.BranchId;
import io.distlock.txn.Outcome;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionCoordinator.TransactionRunnable;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.TransactionRolledBackException;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.spi.TransactionParticipant;
import io.distlock.txn.spi.Vote;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Compares each form of the coordinator bean with the annotation. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CoordinatorFormsIT {

    /** What surrounds the form. It catches the form's exception, and then commits or rolls back. */
    enum Outer {
        NONE,
        METHOD_COMMITS,
        METHOD_FAILS,
        CALLER_COMMITS,
        CALLER_FAILS,
        BINDING_FAILS;

        boolean isManaged() {
            return this != NONE && this != BINDING_FAILS;
        }
    }

    enum Body {
        SQL,
        BARE_SQL,
        CALL,
        TRY,
        MESSAGE,
        LOCK,
        CALLBACK
    }

    enum Ending {
        RETURNS,
        THROWS,
        THROWS_CHECKED,
        MARKS_ROLLBACK
    }

    record Case(Mode mode, Outer outer, Body body, Ending ending) {

        /** The annotation treats both alike, but warns of a checked exception. */
        Case withUncheckedException() {
            return ending == Ending.THROWS_CHECKED ? new Case(mode, outer, body, Ending.THROWS) : this;
        }

        Case alone() {
            return new Case(mode, Outer.NONE, body, ending);
        }

        boolean isTryUnderJta() {
            return mode == Mode.JTA && body == Body.TRY;
        }
    }

    record Result(boolean hasEffect, String thrown, String thrownOutside, Set<String> problems) {

        /** Translates the exception of the annotation into that of the bean. */
        Result inCode(Case test) {
            String own = thrown.replace("UnexpectedRollback", "TransactionRolledBack");
            return new Result(
                    hasEffect,
                    test.ending() == Ending.THROWS_CHECKED ? own.replace("Arithmetic", "IO") : own,
                    thrownOutside,
                    problems);
        }
    }

    /** Writes in a Spring transaction when it commits, which it does on the thread that ends the transaction. */
    static class Journal implements TransactionParticipant {

        private final Application.Entries entries;
        private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
        private volatile String id = "";

        Journal(Application.Entries entries) {
            this.entries = entries;
        }

        void record(String entry) {
            id = entry;
        }

        Set<Thread> threads() {
            return threads;
        }

        @Override
        public String name() {
            return "journal";
        }

        @Override
        public boolean canCutOff(BranchId branch) {
            return true;
        }

        @Override
        public Vote prepare(BranchId branch) {
            return Vote.PREPARED;
        }

        @Override
        public void commit(BranchId branch) {
            threads.add(Thread.currentThread());
            entries.insert(id);
        }

        @Override
        public void rollback(BranchId branch) {}

        @Override
        public BranchStatus status(BranchId branch) {
            return BranchStatus.UNKNOWN;
        }

        @Override
        public List<InDoubtBranch> inDoubt(int limit) {
            return List.of();
        }
    }

    private static final String MANUAL_BINDING = TransactionProblem.MANUAL_BINDING.id();
    private static final TransactionOptions OPTIONS = TransactionOptions.of("order");

    private final Servers servers = new Servers("caller", "joined", "jta", "unlisted");
    private final Service caller = servers.start("caller", Mode.JOINED, List.of(Form.Annotated.class));
    private final Map<Mode, Service> services = new EnumMap<>(Mode.class);

    @BeforeAll
    void start() {
        for (Mode mode : Mode.values()) {
            services.put(
                    mode,
                    servers.start(
                            mode.name().toLowerCase(Locale.ROOT), mode, List.of(Form.Annotated.class, Journal.class)));
        }
    }

    @BeforeEach
    void reset() {
        servers.problems().clear();
    }

    @AfterAll
    void stop() {
        servers.close();
    }

    static Stream<Case> cases() {
        List<Case> cases = new ArrayList<>();
        for (Mode mode : Mode.values()) {
            for (Outer outer : Outer.values()) {
                for (Body body : Body.values()) {
                    for (Ending ending : Ending.values()) {
                        cases.add(new Case(mode, outer, body, ending));
                    }
                }
            }
        }
        return cases.stream();
    }

    @ParameterizedTest
    @MethodSource("cases")
    void formsMatchTheAnnotation(Case test) {
        Result annotated = observe(Form.ANNOTATION, test.withUncheckedException());
        Result separate = observe(Form.ANNOTATION, test.withUncheckedException().alone());

        assertThat(observe(Form.RUN, test)).isEqualTo(annotated.inCode(test));
        assertExecute(test, observe(Form.EXECUTE, test), separate.inCode(test));
        assertBind(test, observe(Form.BIND, test), separate);
        if (test.outer() == Outer.NONE && test.body() != Body.LOCK) {
            assertThat(annotated.hasEffect()).isEqualTo(test.ending() == Ending.RETURNS);
        }
        if (test.outer() == Outer.NONE && test.body() == Body.LOCK) {
            assertThat(annotated.hasEffect()).isTrue();
        }
        assertThat(annotated.problems().contains(MANUAL_BINDING)).isEqualTo(test.outer() == Outer.BINDING_FAILS);
        if (test.outer() == Outer.BINDING_FAILS) {
            assertThat(annotated.hasEffect()).isFalse();
        }
    }

    /** It ignores what surrounds it. */
    private static void assertExecute(Case test, Result executed, Result separate) {
        if (test.isTryUnderJta() && test.outer() == Outer.BINDING_FAILS) {
            assertThat(executed.thrown()).isEqualTo("IllegalStateException");
            assertThat(executed.hasEffect()).isFalse();
        } else {
            assertThat(executed)
                    .usingRecursiveComparison()
                    .ignoringFields("thrownOutside")
                    .isEqualTo(separate);
        }
    }

    /** Work follows it as it follows a separate transaction, or is rejected. The manual lists the exceptions. */
    private static void assertBind(Case test, Result bound, Result separate) {
        boolean jtaJoins = test.mode() == Mode.JTA && !test.outer().isManaged();
        boolean isRejected = (Set.of(Body.SQL, Body.BARE_SQL, Body.CALLBACK).contains(test.body()) && !jtaJoins)
                || test.body() == Body.LOCK;
        boolean isLimit = (test.body() == Body.CALLBACK && jtaJoins) || test.isTryUnderJta();

        assertThat(bound.problems().contains(MANUAL_BINDING)).isEqualTo(isRejected);
        if (isRejected) {
            assertThat(bound.thrown()).isNotEmpty();
            assertThat(bound.hasEffect()).isFalse();
        } else if (!isLimit) {
            assertThat(bound.hasEffect()).isEqualTo(separate.hasEffect());
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"JOINED", "UNLISTED"})
    void intendedTransactionsUnderABindingAreNotReported(Mode mode) throws Exception {
        Service service = services.get(mode);
        TransactionTemplate separate = new TransactionTemplate(service.bean(PlatformTransactionManager.class));
        separate.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        TransactionTemplate reading = new TransactionTemplate(service.bean(PlatformTransactionManager.class));
        reading.setReadOnly(true);
        TransactionCoordinator coordinator = service.bean(TransactionCoordinator.class);
        Transaction transaction = coordinator.begin(OPTIONS);
        String id = UUID.randomUUID().toString();

        try (TransactionCoordinator.Scope scope = coordinator.bind(transaction)) {
            separate.executeWithoutResult(status -> service.insert("separate"));
            reading.executeWithoutResult(status -> service.rows("separate"));
            CompletableFuture.runAsync(
                            () -> separate.executeWithoutResult(status -> service.insert("task")),
                            coordinator.propagating(task -> new Thread(task).start()))
                    .join();
            service.bean(Journal.class).record(id);
            transaction.enlist("journal");
            assertThat(transaction.commit()).isInstanceOf(Outcome.Committed.class);
        }
        service.insert("afterwards");

        assertThat(service.rows(id)).isOne();
        assertThat(service.bean(Journal.class).threads()).contains(Thread.currentThread());
        assertThat(servers.problems()).doesNotContain(MANUAL_BINDING);
    }

    @ParameterizedTest
    @EnumSource
    void bindingTheManagedTransactionAgainIsNotReported(Mode mode) throws Exception {
        Service service = services.get(mode);
        TransactionCoordinator coordinator = service.bean(TransactionCoordinator.class);

        Form.ANNOTATION.run(service, () -> {
            try (TransactionCoordinator.Scope scope =
                    coordinator.bind(coordinator.current().orElseThrow())) {
                service.insert("again");
            }
        });

        assertThat(servers.problems()).isEmpty();
    }

    @Test
    void transactionThatIsStillOpenAtItsDeadlineRollsBack() {
        Service service = services.get(Mode.JOINED);
        TransactionCoordinator coordinator = service.bean(TransactionCoordinator.class);

        Transaction forgotten = coordinator.begin(OPTIONS.withTimeout(Duration.ofMillis(1)));

        assertThat(forgotten.completion()).succeedsWithin(TestTimeout.LIMIT).isInstanceOf(Outcome.RolledBack.class);
        assertThat(forgotten.commit()).isInstanceOf(Outcome.RolledBack.class);
    }

    @Test
    void lockThatEnclosesTheCommitOrEndsWithItsActionPassesUnderABinding() throws Exception {
        Service service = services.get(Mode.JOINED);
        LockManager locks = service.bean(LockManager.class);
        LockRequest order = LockRequest.of("order", "bound");

        locks.run(
                order,
                () -> Form.BIND.run(service, () -> {
                    locks.run(order, () -> Work.CALL.run(servers, service, "enclosed"));
                    locks.run(LockRequest.of("token", "bound").withRelease(ReleaseTime.AFTER_METHOD), () -> {});
                }));

        assertThat(Work.CALL.stored(servers, service, "enclosed")).isOne();
        assertThat(servers.problems()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void handleThatIsReleasedBeforeTheBoundCommitIsRejected(Mode mode) {
        Service service = services.get(mode);
        LockManager locks = service.bean(LockManager.class);
        LockRequest order = LockRequest.of("order", "handle");

        assertThatThrownBy(() -> Form.BIND.run(service, () -> {
                    try (LockHandle lock = locks.acquire(order)) {
                        Work.MESSAGE.run(servers, service, "released-" + mode);
                    }
                }))
                .isInstanceOf(TransactionRolledBackException.class);

        assertThat(servers.problems()).contains(MANUAL_BINDING);
        assertThat(Work.MESSAGE.stored(servers, service, "released-" + mode)).isZero();
        assertThat(locks.isLocked(order.keys().get(0))).isFalse();
    }

    @Test
    void handlesThatExposeNoBoundWorkPass() {
        Service service = services.get(Mode.JOINED);
        TransactionCoordinator coordinator = service.bean(TransactionCoordinator.class);
        LockManager locks = service.bean(LockManager.class);
        LockRequest outer = LockRequest.of("order", "outer");

        locks.run(outer, () -> {
            Transaction transaction = coordinator.begin(OPTIONS);
            try (TransactionCoordinator.Scope scope = coordinator.bind(transaction);
                    LockHandle lock = locks.acquire(LockRequest.of("order", "inner"))) {
                locks.acquire(outer).close();
                locks.acquire(LockRequest.of("token", "handle").withRelease(ReleaseTime.AFTER_METHOD))
                        .close();

                assertThat(transaction.commit()).isInstanceOf(Outcome.Committed.class);
            }
        });

        assertThat(servers.problems()).isEmpty();
    }

    @Test
    void onlyASuccessfulFutureCommits() {
        Service service = services.get(Mode.JOINED);
        TransactionCoordinator coordinator = service.bean(TransactionCoordinator.class);
        CompletableFuture<String> failed = CompletableFuture.failedFuture(new IOException("declined"));
        Function<CompletableFuture<String>, CompletableFuture<String>> insertAndReturn =
                future -> coordinator.call(OPTIONS, () -> {
                    service.insert("future");
                    return future;
                });

        assertThat(insertAndReturn.apply(failed)).isSameAs(failed);
        assertThatThrownBy(() -> insertAndReturn.apply(new CompletableFuture<>()))
                .hasMessageContaining(TransactionProblem.INCOMPLETE_FUTURE.tag());
        assertThatThrownBy(() -> coordinator.run(
                        OPTIONS, () -> assertThat(insertAndReturn.apply(failed)).isSameAs(failed)))
                .hasRootCauseMessage("declined");
        assertThat(service.rows("future")).isZero();

        assertThat(insertAndReturn.apply(CompletableFuture.completedFuture("placed")))
                .isCompletedWithValue("placed");
        assertThat(service.rows("future")).isOne();
        assertThat(coordinator
                        .call(OPTIONS, () -> CompletableFuture.completedStage("placed"))
                        .toCompletableFuture())
                .isCompletedWithValue("placed");
    }

    @Test
    void timeoutOfRunNamesItsOptions() {
        TransactionCoordinator coordinator = services.get(Mode.JOINED).bean(TransactionCoordinator.class);

        assertThatThrownBy(() -> coordinator.run(
                        OPTIONS.withTimeout(Duration.ofMillis(1)), () -> await().atMost(TestTimeout.LIMIT)
                                .pollInSameThread()
                                .until(() -> coordinator
                                        .current()
                                        .flatMap(Transaction::rollbackCause)
                                        .isPresent())))
                .isInstanceOf(TransactionRolledBackException.class)
                .hasMessageContaining("TransactionOptions.withTimeout");
        assertThat(servers.problems()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"JOINED", "JTA"})
    void optionsDoNotShortenAnIncomingCall(Mode mode) throws Exception {
        Service service = services.get(mode);
        TransactionCoordinator coordinator = service.bean(TransactionCoordinator.class);
        String id = UUID.randomUUID().toString();

        surround(
                service,
                Outer.CALLER_COMMITS,
                () -> coordinator.run(OPTIONS.withTimeout(Duration.ofMillis(1)), () -> {
                    service.jdbc().execute("SELECT pg_sleep(0.1)");
                    service.insert(id);
                }));

        assertThat(service.rows(id)).isOne();
    }

    @Test
    void tryThatJtaCannotSeparateNamesTheRemedy() {
        Service service = services.get(Mode.JTA);

        assertThatThrownBy(() -> Form.BIND.run(service, () -> Work.STEP.run(servers, service, "unbound")))
                .hasMessageContaining("Replace begin and bind with TransactionCoordinator.run");
    }

    @ParameterizedTest
    @EnumSource(names = {"ANNOTATION", "RUN"})
    void endingAManagedTransactionNamesTheRemedy(Form form) {
        Service service = services.get(Mode.JOINED);
        TransactionCoordinator coordinator = service.bean(TransactionCoordinator.class);

        assertThatThrownBy(() -> form.run(
                        service, () -> coordinator.current().orElseThrow().rollback()))
                .hasMessageContaining("setRollbackOnly");
    }

    private Result observe(Form form, Case test) {
        Service service = services.get(test.mode());
        AtomicReference<BooleanSupplier> effect = new AtomicReference<>(() -> false);
        AtomicReference<String> thrown = new AtomicReference<>("not run");
        servers.problems().clear();
        Runnable inner = () -> thrown.set(thrownBy(() -> form.run(service, () -> {
            effect.set(work(service, test.body()));
            end(service, test.ending());
        })));

        String thrownOutside = thrownBy(() -> surround(service, test.outer(), inner));

        service.awaitBranches();
        assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
        assertThat(service.bean(TransactionCoordinator.class).current()).isEmpty();
        return new Result(effect.get().getAsBoolean(), thrown.get(), thrownOutside, new TreeSet<>(servers.problems()));
    }

    private void surround(Service service, Outer outer, Runnable inner) throws Exception {
        Runnable call = () -> caller.call(service, () -> {
            inner.run();
            return "done";
        });
        switch (outer) {
            case NONE -> inner.run();
            case METHOD_COMMITS -> Form.ANNOTATION.run(service, inner::run);
            case METHOD_FAILS -> Form.ANNOTATION.run(service, failingAfter(inner));
            case CALLER_COMMITS -> Form.ANNOTATION.run(caller, call::run);
            case CALLER_FAILS -> Form.ANNOTATION.run(caller, failingAfter(call));
            case BINDING_FAILS -> Form.BIND.run(service, failingAfter(inner));
        }
    }

    /** Does the work, and returns the check of its effect. That of a lock is that it outlasts its own block. */
    private BooleanSupplier work(Service service, Body body) {
        String id = UUID.randomUUID().toString();
        return switch (body) {
            case SQL -> work(service, Work.WRITE, id);
            case CALL -> work(service, Work.CALL, id);
            case TRY -> work(service, Work.STEP, id);
            case MESSAGE -> work(service, Work.MESSAGE, id);
            case BARE_SQL -> {
                service.jdbc().update("INSERT INTO entry (id) VALUES (?)", id);
                yield () -> service.rows(id) == 1;
            }
            case LOCK -> {
                LockManager locks = service.bean(LockManager.class);
                LockRequest request = LockRequest.of("order", id);
                locks.run(request, () -> {});
                boolean isHeld = locks.isLocked(request.keys().get(0));
                yield () -> {
                    await().atMost(TestTimeout.LIMIT)
                            .pollDelay(Duration.ZERO)
                            .pollInterval(Duration.ofMillis(5))
                            .until(() -> !locks.isLocked(request.keys().get(0)));
                    return isHeld;
                };
            }
            case CALLBACK -> {
                CompletableFuture<Boolean> committed = new CompletableFuture<>();
                new TransactionTemplate(service.bean(PlatformTransactionManager.class))
                        .executeWithoutResult(status -> TransactionSynchronizationManager.registerSynchronization(
                                new TransactionSynchronization() {
                                    @Override
                                    public void afterCompletion(int outcome) {
                                        committed.complete(outcome == STATUS_COMMITTED);
                                    }
                                }));
                yield () -> committed
                        .orTimeout(TestTimeout.SECONDS, TimeUnit.SECONDS)
                        .join();
            }
        };
    }

    private BooleanSupplier work(Service service, Work work, String id) {
        work.run(servers, service, id);
        return () -> work.stored(servers, service, id) == 1;
    }

    private static void end(Service service, Ending ending) throws IOException {
        switch (ending) {
            case RETURNS -> {}
            case THROWS -> throw new ArithmeticException("declined");
            case THROWS_CHECKED -> throw new IOException("declined");
            case MARKS_ROLLBACK ->
                service.bean(TransactionCoordinator.class)
                        .current()
                        .orElseThrow()
                        .setRollbackOnly(new ArithmeticException("declined"));
        }
    }

    private static TransactionRunnable<Exception> failingAfter(Runnable work) {
        return () -> {
            work.run();
            throw new UnsupportedOperationException("The outer work fails");
        };
    }

    private static String thrownBy(ThrowingCallable work) {
        return Optional.ofNullable(catchThrowable(work))
                .map(thrown -> thrown.getClass().getSimpleName())
                .orElse("");
    }
}
