package io.distlock.microservices.pairs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.diagnostics.Rejection;
import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.lock.OptimisticConflictException;
import io.distlock.microservices.Cluster;
import io.distlock.microservices.pairs.Cell.Effect;
import io.distlock.microservices.pairs.Cell.Inner;
import io.distlock.microservices.pairs.Cell.Mode;
import io.distlock.microservices.pairs.Cell.Outer;
import io.distlock.txn.tcc.LocalTransactionException;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Runs each cell of the manual's table of combinations with a commit and with a rollback, in each mode. */
class FeaturePairsIT {

    @SuppressWarnings("UnnecessaryLambda") // it reads better than a method reference
    private static final Runnable NOTHING = () -> {};

    private static Cluster cluster;
    private static FeatureService joined;
    private static FeatureService jta;
    private static FeatureService unlisted;

    private final String id = UUID.randomUUID().toString();

    @BeforeAll
    static void start() {
        cluster = new Cluster();
        joined = new FeatureService(cluster, "order", Mode.JOINED_CONNECTIONS);
        jta = new FeatureService(cluster, "stock", Mode.JTA);
        unlisted = new FeatureService(cluster, "account", Mode.NO_LIST_OF_SERVICES);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void forgetProblems() {
        Stream.of(joined, jta, unlisted).forEach(service -> service.problems().clear());
    }

    static Stream<Arguments> cells() throws IOException {
        Collection<Cell> cells = Cell.all();
        assertThat(cells).hasSize(Mode.values().length * Outer.values().length * Inner.values().length);
        return cells.stream().flatMap(cell -> Stream.of(Arguments.of(cell, true), Arguments.of(cell, false)));
    }

    @ParameterizedTest(name = "{0}, commits: {1}")
    @MethodSource("cells")
    void hasTheDocumentedEffect(Cell cell, boolean commits) {
        FeatureService service = service(cell.mode());
        PairRun run = new PairRun(cell, commits, service, partner(cell.mode()));

        run.run();
        awaitCompletion(service);

        boolean runs = commits || !cell.outer().isListener();
        boolean follows = cell.effect() == (cell.outer().isPhaseTwo() ? Effect.LOCAL : Effect.JOINS);
        assertThat(run.failure().isPresent())
                .as("failure: %s", run.failure())
                .isEqualTo(runs && cell.effect() == Effect.FAILS);
        if (cell.inner() == Inner.LOCK) {
            assertThat(run.wasLockedAtTheEnd()).as("locked at the end").isEqualTo(follows);
            Cluster.eventually(() -> assertThat(run.isLocked()).isFalse());
        } else {
            boolean remains = follows ? commits : runs && cell.effect() == Effect.INDEPENDENT;
            assertThat(run.effects()).as("effects, with %s", service.problems()).isEqualTo(remains ? 1 : 0);
        }
        assertProblems(service, run, cell.problem().filter(any -> runs));
        if (cell.inner() == Inner.IDEMPOTENT) {
            run.repeatRequest();
            assertThat(run.effects()).as("effects after a repeat").isOne();
        }
    }

    @ParameterizedTest
    @CsvSource({"JOINED_CONNECTIONS, 10", "JTA, 20", "NO_LIST_OF_SERVICES, 30"})
    void stepWithIndependentCallsIsConfirmedOrCancelledOnce(Mode mode, int amount) {
        FeatureService service = service(mode);
        Funds funds = service.bean(Funds.class);

        service.methods().initiate(() -> funds.freeze(amount, null));
        rollBack(service, () -> funds.freeze(amount, null));

        assertThat(Stream.of("freeze", "take", "thaw").map(action -> unlisted.rows(action + amount)))
                .containsExactly(2, 1, 1);
        assertThat(service.problems()).isEmpty();
    }

    @Test
    void underJtaOnlyTheCancelUndoesTheCallOfItsTry() {
        rollBack(
                jta,
                () -> jta.step(
                        () -> jta.call(joined, () -> joined.insert(id + "frozen")),
                        NOTHING,
                        () -> jta.call(joined, () -> joined.insert(id + "thawed"))));

        assertThat(joined.rows(id + "frozen")).isOne();
        assertThat(joined.rows(id + "thawed")).isOne();
    }

    @ParameterizedTest
    @EnumSource
    void deeplyNestedStepsBelongToTheTransactionOfTheFirst(Mode mode) {
        FeatureService service = service(mode);
        Runnable third = () -> {
            service.insert(id + "written");
            service.step(NOTHING, () -> service.insert(id + "confirmed"), () -> service.insert(id + "cancelled"));
        };

        rollBack(
                service,
                () -> service.step(
                        () -> service.bean(Features.IntentSteps.class).attempt(service.script(third)),
                        NOTHING,
                        NOTHING));

        assertThat(Stream.of("written", "confirmed", "cancelled").map(row -> service.rows(id + row)))
                .containsExactly(1, 0, 1);
        assertThat(service.problems()).isEmpty();
    }

    @Test
    void tryThatCallsTheTryOfAnotherServiceIsNotReported() {
        rollBack(
                joined,
                () -> joined.step(
                        () -> joined.call(jta, () -> jta.step(() -> jta.insert(id), NOTHING, () -> jta.insert(id))),
                        NOTHING,
                        NOTHING));

        Cluster.eventually(() -> assertThat(jta.rows(id)).isEqualTo(2));
        assertThat(joined.problems()).isEmpty();
    }

    @Test
    void writingCallOfATryIsReportedAlthoughCallsAreIndependent() {
        joined.methods()
                .initiateIndependentCalls(
                        () -> joined.step(() -> joined.call(jta, () -> jta.insert(id)), NOTHING, NOTHING));

        assertThat(joined.problems()).containsExactly(TccProblem.JOINED_CALL);
    }

    @Test
    void tryWhoseCallWritesFailsWithoutACancelEvenIfItsCallerContinues() {
        Runnable attempt = () -> {
            joined.insert(id);
            joined.call(jta, () -> jta.insert(id));
        };
        Runnable cancel = () -> joined.call(jta, () -> jta.insert(id));

        assertThatThrownBy(() -> joined.methods()
                        .initiate(() -> assertThatThrownBy(() -> joined.step(attempt, NOTHING, cancel))
                                .hasMessageContaining(TccProblem.REMOTE_WRITES.tag())))
                .hasStackTraceContaining(TccProblem.REMOTE_WRITES.tag());

        awaitCompletion(joined);
        assertThat(joined.rows(id)).isZero();
        assertThat(jta.rows(id)).isZero();
    }

    @Test
    void tryWhoseCallOnlyReadsPassesAfterAnEarlierWrite() {
        Runnable read = () -> jta.methods().readOnly(() -> jta.bean(JdbcClient.class)
                .sql("SELECT COUNT(*) FROM entry")
                .query(Integer.class)
                .single());

        joined.methods().initiate(() -> {
            joined.insert(id);
            joined.step(() -> joined.call(jta, read), NOTHING, NOTHING);
        });

        assertThat(joined.rows(id)).isOne();
        assertThat(joined.problems()).isEmpty();
    }

    @Test
    void underJtaATryThatCallsTheTryOfAnotherServiceIsReported() {
        jta.methods()
                .initiate(() -> jta.step(
                        () -> jta.call(joined, () -> joined.step(NOTHING, NOTHING, NOTHING)), NOTHING, NOTHING));

        assertThat(jta.problems()).containsExactly(TccProblem.CALL_COMMITS_WITH_TRY);
    }

    @ParameterizedTest
    @EnumSource
    void retriedTryThatHasCalledAnotherTryIsRejected(Mode mode) {
        FeatureService service = service(mode);
        AtomicBoolean fails = new AtomicBoolean(true);
        Runnable attempt = () -> {
            service.step(NOTHING, NOTHING, NOTHING);
            if (fails.getAndSet(false)) {
                throw new ConcurrencyFailureException("retried");
            }
        };

        assertThatThrownBy(() -> service.methods().initiate(() -> service.step(attempt, NOTHING, NOTHING)))
                .hasStackTraceContaining(TccProblem.BRANCHES_OF_FAILED_TRY.tag());

        awaitCompletion(service);
        assertThat(service.problems()).containsExactly(TccProblem.BRANCHES_OF_FAILED_TRY);
    }

    @ParameterizedTest
    @EnumSource
    void optimisticConflictBeforeATryFailsTheCallAndLeavesNothing(Mode mode) {
        FeatureService service = service(mode);
        Runnable work = () -> {
            CompletableFuture.runAsync(() -> service.methods().optimistic(id, NOTHING))
                    .join();
            service.step(() -> service.insert(id), () -> service.insert(id), () -> service.insert(id));
        };

        assertThatThrownBy(() -> service.methods().optimistic(id, work))
                .isInstanceOf(LocalTransactionException.class)
                .hasCauseInstanceOf(OptimisticConflictException.class);

        awaitCompletion(service);
        assertThat(service.rows(id)).isZero();
    }

    private static void rollBack(FeatureService service, Runnable work) {
        assertThatThrownBy(() -> service.methods().initiate(() -> {
                    work.run();
                    throw new PairRun.Rollback();
                }))
                .isInstanceOf(PairRun.Rollback.class);
        awaitCompletion(service);
    }

    private static void assertProblems(FeatureService service, PairRun run, Optional<String> expected) {
        List<String> anchors = Stream.concat(
                        service.problems().stream(), run.failure().flatMap(Rejection::problemOf).stream())
                .map(problem -> problem.definition().id().replace(".", ""))
                .toList();
        expected.ifPresentOrElse(anchor -> assertThat(anchors).contains(anchor), () -> assertThat(anchors)
                .isEmpty());
    }

    private static void awaitCompletion(FeatureService service) {
        service.awaitBranches();
        cluster.awaitNothingPrepared();
    }

    private static FeatureService service(Mode mode) {
        return switch (mode) {
            case JOINED_CONNECTIONS -> joined;
            case JTA -> jta;
            case NO_LIST_OF_SERVICES -> unlisted;
        };
    }

    private static FeatureService partner(Mode mode) {
        return mode == Mode.JOINED_CONNECTIONS ? jta : joined;
    }
}
