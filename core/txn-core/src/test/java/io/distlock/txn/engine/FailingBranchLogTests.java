package io.distlock.txn.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.TestTimeout;
import io.distlock.txn.BranchId;
import io.distlock.txn.Outcome;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionId;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.log.memory.MemoryDecisionLog;
import io.distlock.txn.log.memory.MemoryDecisions;
import io.distlock.txn.recovery.Recovery;
import io.distlock.txn.recovery.RecoveryOptions;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A branch that goes on failing to do what was decided is told of in the log, which goes to the standard error stream here. */
@Tag("slow")
class FailingBranchLogTests {

    private static final int BRANCHES = 12;

    private final AtomicLong nanos = new AtomicLong();
    private final PrintStream before = System.err;
    private final ByteArrayOutputStream lines = new ByteArrayOutputStream();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ExecutorService threads = Executors.newFixedThreadPool(4);
    private final FakeParticipant stock = new FakeParticipant("stock");
    private final MemoryDecisions decisions = new MemoryDecisions(new SplittableRandom(7));

    @BeforeEach
    void capture() {
        System.setErr(new PrintStream(lines, true, StandardCharsets.UTF_8));
    }

    @AfterEach
    void stop() {
        System.setErr(before);
        timer.shutdownNow();
        threads.shutdownNow();
    }

    @Test
    void missingAcknowledgementIsLoggedWhenCallerReturnsAndAfterFiveAttempts() {
        fail(10_000);
        EngineSetup setup = setup(Duration.ofMillis(1));
        Transaction transaction = new TransactionEngine(setup).begin(TransactionOptions.of("order"));
        transaction.prepared(transaction.enlist("stock"));

        assertThat(transaction.commit()).isInstanceOf(Outcome.Committed.class);

        Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> warnings().stream()
                .anyMatch(line -> line.contains("COMMIT after 5 attempts")));
        assertThat(warnings())
                .anyMatch(line -> line.contains("Transaction 'order'"))
                .filteredOn(line -> line.contains("COMMIT after 5 attempts"))
                .singleElement()
                .asString()
                .contains("no\\u000aconfirm");
    }

    @Test
    void recoveryLogsBranchThatDoesNotAcknowledge() {
        EngineSetup setup = setup(Duration.ofSeconds(10));
        Transaction transaction = new TransactionEngine(setup).begin(TransactionOptions.of("order"));
        stock.prepareFor(transaction.enlist("stock"));
        decisions.fence(transaction.id().incarnation());
        fail(6);

        Recovery recovery =
                new Recovery(setup, RecoveryOptions.defaults(), open -> false, inDoubt -> false, Optional.empty());
        for (int pass = 1; pass <= 7; pass++) {
            recovery.pass().toCompletableFuture().join();
        }

        assertThat(warnings())
                .singleElement()
                .asString()
                .contains("ABORT after 5 attempts of recovery", "no\\u000aconfirm");
    }

    @Test
    void manyFailingRollbacksOfOneParticipantAreLoggedAFewTimes() {
        fail(100_000);
        TransactionEngine engine = new TransactionEngine(setup(Duration.ofMillis(1)));
        for (int i = 0; i < BRANCHES; i++) {
            Transaction transaction = engine.begin(TransactionOptions.of("order"));
            transaction.prepared(transaction.enlist("stock"));
            assertThat(transaction.rollback()).isInstanceOf(Outcome.RolledBack.class);
        }

        Awaitility.await().atMost(TestTimeout.LIMIT).until(() -> stock.calls.size() > 10 * BRANCHES);

        assertThat(warnings()).hasSize(10);
        assertThat(warnings()).filteredOn(line -> line.contains("DEBUG level")).hasSize(2);
    }

    @Test
    void recoveryLogsAFewOfManyFailingBranchesEveryMinute() {
        EngineSetup setup = setup(Duration.ofSeconds(10));
        Recovery recovery =
                new Recovery(setup, RecoveryOptions.defaults(), open -> false, inDoubt -> false, Optional.empty());
        fail(100_000);

        for (int minute = 1; minute <= 2; minute++) {
            stock.branches.clear();
            for (int i = 0; i < BRANCHES; i++) {
                TransactionId ofCrashed = new TransactionId(
                        setup.log().incarnation().toCompletableFuture().join().log(),
                        "00000000000000b2",
                        (long) minute * BRANCHES + i);
                stock.prepareFor(new BranchId(ofCrashed, "1", "stock"));
            }
            for (int pass = 1; pass <= 7; pass++) {
                recovery.pass().toCompletableFuture().join();
            }

            assertThat(warnings()).hasSize(5 * minute);
            nanos.addAndGet(Duration.ofMinutes(1).toNanos());
        }
    }

    private void fail(int times) {
        for (int i = 0; i < times; i++) {
            stock.failing(new IllegalStateException("no\nconfirm"));
        }
    }

    private List<String> warnings() {
        return lines.toString(StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.contains(" WARN "))
                .toList();
    }

    private EngineSetup setup(Duration patience) {
        return EngineSetup.of(
                new MemoryDecisionLog(decisions, "test", InstantSource.system()),
                new ParticipantCalls(List.of(stock), threads, timer, Duration.ofSeconds(30)),
                new EngineRuntime(
                        timer, () -> System.nanoTime() + nanos.get(), InstantSource.system(), new SplittableRandom(1)),
                EngineOptions.of("test")
                        .withCompletionPatience(patience)
                        .withRetry(Duration.ofMillis(20), Duration.ofMillis(20)));
    }
}
