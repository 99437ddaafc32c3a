package io.distlock.txn.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.txn.BranchId;
import io.distlock.txn.Outcome;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.engine.EngineOptions;
import io.distlock.txn.engine.EngineRuntime;
import io.distlock.txn.engine.EngineSetup;
import io.distlock.txn.engine.ParticipantCalls;
import io.distlock.txn.engine.TransactionEngine;
import io.distlock.txn.log.memory.MemoryDecisionLog;
import io.distlock.txn.log.memory.MemoryDecisions;
import io.distlock.txn.recovery.Recovery;
import io.distlock.txn.recovery.RecoveryOptions;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compensating steps on a real database and engine. Two beans share the table, one with each fence. */
@Tag("database")
class CompensationIT {

    private static DatabaseServer server;
    private static HikariDataSource pool;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ExecutorService threads = Executors.newFixedThreadPool(4);
    private final MemoryDecisions decisions = new MemoryDecisions(new SplittableRandom());
    private final List<String> journal = new CopyOnWriteArrayList<>();
    private final Set<String> failing = ConcurrentHashMap.newKeySet();
    private final Instance instance = new Instance();
    private volatile Runnable duringCall = () -> {};

    @BeforeAll
    static void start() throws Exception {
        server = DatabaseServer.start();
        pool = new HikariDataSource();
        pool.setDataSource(server.dataSource());
        BranchDatabase.create(pool, server.platform());
    }

    @AfterAll
    static void stop() {
        pool.close();
        server.close();
    }

    @AfterEach
    void clear() throws Exception {
        timer.shutdownNow();
        threads.shutdownNow();
        BranchDatabase.of(pool).execute("DELETE FROM distlock_txn_branch");
    }

    @Test
    void commitCallsNothingAndEndsTheSteps() throws Exception {
        Transaction transaction = instance.begin(2);

        assertThat(transaction.commit()).isInstanceOf(Outcome.Committed.class);

        assertThat(journal).isEmpty();
        assertThat(BranchDatabase.of(pool).stateOf(step(transaction, 1))).contains(BranchState.CONFIRMED);
        assertThat(BranchDatabase.of(pool).stateOf(step(transaction, 2))).contains(BranchState.CONFIRMED);
    }

    /** The engine's retry delay is an hour here, so a single retry would leave steps open. */
    @Test
    void rollbackCompensatesInReverseOrderWithoutRetryDelay() {
        instance.begin(12).rollback();

        assertThat(journal).containsExactlyElementsOf(undone(12));
    }

    @Test
    void onePassOfRecoveryInAnotherProcessKeepsTheOrderAndTheResults() {
        instance.begin(12);
        Recovery recovery = new Recovery(
                new Instance().setup,
                RecoveryOptions.defaults().withPatience(Duration.ZERO),
                id -> false,
                inDoubt -> false,
                Optional.empty());

        recovery.pass().toCompletableFuture().join();

        await().atMost(TestTimeout.LIMIT)
                .untilAsserted(() -> assertThat(journal).containsExactlyElementsOf(undone(12)));
    }

    @Test
    void participantRefusesToCompensateOutOfTurn() {
        Transaction transaction = instance.begin(2);

        assertThatThrownBy(() -> instance.points.participants().get(0).rollback(step(transaction, 1)))
                .isInstanceOf(CompensationDeferredException.class)
                .hasMessageContaining("after step 2 (payments.charge)");
        assertThat(journal).isEmpty();
    }

    @Test
    void failingCompensationHoldsBackEarlierOnesUntilItSucceeds() {
        Transaction transaction = instance.begin(3);
        failing.add("payment-2");
        for (int number = 3; number > 0; number--) {
            var unused = instance.rollBack(step(transaction, number));
        }
        assertThat(journal).containsExactly("undo 3");

        failing.clear();
        assertThat(instance.rollBack(step(transaction, 2))).isTrue();

        await().atMost(TestTimeout.LIMIT)
                .untilAsserted(() -> assertThat(journal).containsExactlyElementsOf(undone(3)));
    }

    @Test
    void stepThatThrewIsCompensatedWithoutResultAndWithTheSameKey() {
        Transaction transaction = instance.begin(0);
        failing.add("charge");
        try (TransactionCoordinator.Scope scope = instance.engine.bind(transaction)) {
            assertThatThrownBy(() -> instance.paymentsProxy().charge(1, null)).hasMessage("timeout");
        }

        transaction.rollback();

        assertThat(journal).containsExactly("refund by key " + transaction.id() + "/1/payments.charge");
    }

    /** Only its own request may compensate a step: a later one can belong to a transaction that commits. */
    @Test
    void failedStepOfACommittingTransactionLeavesLaterStepsAlone() throws Exception {
        Transaction transaction = instance.begin(2);

        assertThat(instance.rollBack(step(transaction, 1))).isFalse();
        instance.payments.participants().get(0).commit(step(transaction, 2));

        assertThat(instance.rollBack(step(transaction, 1))).isTrue();
        assertThat(journal).containsExactly("undo 1");
    }

    @Test
    void runningCompensationIsNotRepeatedUntilItsClaimExpires() throws Exception {
        BranchId step = step(instance.begin(2), 2);
        duringCall = () -> {
            duringCall = () -> {};
            assertDeferred(instance, step, "this instance");
            assertDeferred(new Instance(), step, "another instance");
        };
        assertThat(instance.rollBack(step)).isTrue();
        assertThat(journal).containsExactly("refund payment-2");

        BranchId abandoned = step(instance.begin(2), 2);
        BranchDatabase.of(pool)
                .execute(
                        "UPDATE distlock_txn_branch SET state = 'CANCELLING', arguments = '%s' WHERE transaction_id = '%s' AND branch = '2'"
                                .formatted(
                                        "{\"version\":1,\"arguments\":[2],\"compensating\":true,\"claim\":\"CANCELLING 1\"}",
                                        abandoned.transaction()));
        assertThat(new Instance().rollBack(abandoned)).isTrue();
        assertThat(journal).endsWith("refund by key " + abandoned);
    }

    @Test
    void runningStepIsNotCompensatedBeforeItEnds() {
        Transaction transaction = instance.begin(1);
        duringCall = () -> {
            duringCall = () -> {};
            assertDeferred(instance, step(transaction, 2), "this instance");
            assertDeferred(new Instance(), step(transaction, 2), "another instance");
        };
        try (TransactionCoordinator.Scope scope = instance.engine.bind(transaction)) {
            assertThat(instance.paymentsProxy().charge(2, null).id()).isEqualTo("payment-2");
        }

        transaction.rollback();

        assertThat(journal).containsExactlyElementsOf(undone(2));
    }

    private static void assertDeferred(Instance process, BranchId step, String where) {
        assertThatThrownBy(() -> process.payments.participants().get(0).rollback(step))
                .isInstanceOf(CompensationDeferredException.class)
                .hasMessageEndingWith(where);
    }

    private static BranchId step(Transaction transaction, int number) {
        return new BranchId(
                transaction.id(), Integer.toString(number), number % 2 == 1 ? "points.grant" : "payments.charge");
    }

    private static List<String> undone(int steps) {
        return IntStream.iterate(steps, number -> number > 0, number -> number - 1)
                .mapToObj(number -> number % 2 == 1 ? "undo " + number : "refund payment-" + number)
                .toList();
    }

    /** A process of the service. */
    private final class Instance {

        private final JdbcLocalTransactions transactions = new JdbcLocalTransactions(pool);
        private final TccBean points = TccBean.of(new LocalPoints(), transactions);
        private final TccBean payments = TccBean.of(
                ProviderPayments.class,
                ProviderPayments::new,
                transactions,
                TccOptions.defaults().withCallTimeout(TestTimeout.NEVER));
        private final EngineSetup setup = EngineSetup.of(
                new MemoryDecisionLog(decisions, "test", InstantSource.system()),
                new ParticipantCalls(
                        List.of(
                                points.participants().get(0),
                                payments.participants().get(0)),
                        threads,
                        timer,
                        TestTimeout.LIMIT),
                new EngineRuntime(timer, System::nanoTime, InstantSource.system(), new SecureRandom()),
                EngineOptions.of("test")
                        .withRetry(TestTimeout.NEVER, TestTimeout.NEVER)
                        .withCompletionPatience(TestTimeout.LIMIT));
        private final TransactionEngine engine = new TransactionEngine(setup);

        /** Runs steps that alternate between the beans. */
        Transaction begin(int steps) {
            Transaction transaction =
                    engine.begin(TransactionOptions.of("order").withTimeout(TestTimeout.NEVER));
            try (TransactionCoordinator.Scope scope = engine.bind(transaction)) {
                for (int number = 1; number <= steps; number++) {
                    if (number % 2 == 1) {
                        points.proxy(Points.class, engine).grant(number);
                    } else {
                        var unused = paymentsProxy().charge(number, null);
                    }
                }
            }
            return transaction;
        }

        Payments paymentsProxy() {
            return payments.proxy(Payments.class, engine);
        }

        boolean rollBack(BranchId step) {
            return setup.calls()
                    .rollback(step)
                    .handle((done, failure) -> failure == null)
                    .toCompletableFuture()
                    .join();
        }
    }

    interface Points {

        long grant(int number);
    }

    interface Payments {

        Receipt charge(int number, @Nullable BranchId key);
    }

    record Receipt(String id) {}

    @TccParticipant("points")
    final class LocalPoints implements Points {

        @Override
        @Try(compensating = true)
        public long grant(int number) {
            return number;
        }

        @Cancel
        public void revoke(int number, Optional<Long> granted) {
            journal.add("undo " + granted.orElseThrow());
        }
    }

    @TccParticipant(name = "payments", fence = Fence.INTENT)
    final class ProviderPayments implements Payments {

        @Override
        @Try(compensating = true)
        public Receipt charge(int number, @Nullable BranchId key) {
            duringCall.run();
            if (failing.contains("charge")) {
                throw new IllegalStateException("timeout");
            }
            return new Receipt("payment-" + number);
        }

        @Cancel
        public void refund(int number, Optional<Receipt> receipt, BranchId key) {
            duringCall.run();
            String payment = receipt.map(Receipt::id).orElse("by key " + key);
            if (failing.contains(payment)) {
                throw new IllegalStateException("provider unavailable");
            }
            journal.add("refund " + payment);
        }
    }
}
