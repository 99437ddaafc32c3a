package io.distlock.txn.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.TestTimeout;
import io.distlock.txn.BranchId;
import io.distlock.txn.Completion;
import io.distlock.txn.Outcome;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionId;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.engine.EngineOptions;
import io.distlock.txn.engine.EngineRuntime;
import io.distlock.txn.engine.EngineSetup;
import io.distlock.txn.engine.FakeParticipant;
import io.distlock.txn.engine.ParticipantCalls;
import io.distlock.txn.engine.SubordinateTransaction;
import io.distlock.txn.engine.TransactionEngine;
import io.distlock.txn.engine.VotedBranch;
import io.distlock.txn.log.memory.MemoryDecisionLog;
import io.distlock.txn.log.memory.MemoryDecisions;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.spi.TransactionParticipant;
import io.distlock.txn.spi.Vote;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** No timeout expires in these tests, so a caller that waited for the rollback of a call without a vote would never return. */
class UnansweredCallTests {

    private static final int THREADS = 8;
    private static final TransactionOptions ORDER =
            new TransactionOptions("order", TestTimeout.NEVER, Completion.SYNC, true, false);
    private static final TransactionOptions TOLERANT =
            new TransactionOptions("order", TestTimeout.NEVER, Completion.SYNC, false, false);

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    private final ExecutorService callers = Executors.newCachedThreadPool();
    private final HangingService stock = new HangingService();
    private final FakeParticipant account = new FakeParticipant("http:account");
    private final FakeParticipant database = new FakeParticipant("database");
    private final ParticipantCalls calls =
            new ParticipantCalls(List.of(stock, account, database), threads, timer, TestTimeout.NEVER);
    private final OutgoingCalls outgoing = new OutgoingCalls(new Clocks().runtime(Clocks.KEYS, 3));
    private final TransactionEngine engine = new TransactionEngine(EngineSetup.of(
            new MemoryDecisionLog(new MemoryDecisions(new SplittableRandom(7)), "test", InstantSource.system()),
            calls,
            new EngineRuntime(timer, System::nanoTime, InstantSource.system(), new SplittableRandom(1)),
            EngineOptions.of("test")
                    .withOpenMax(2)
                    .withCompletionPatience(TestTimeout.NEVER)
                    .withRetry(Duration.ofMillis(1), Duration.ofMillis(5))));

    @AfterEach
    void stop() {
        stock.responds.countDown();
        timer.shutdownNow();
        threads.shutdownNow();
        callers.shutdownNow();
    }

    @Test
    void callerReturnsAndCompletionWaitsForTheRollback() throws Exception {
        Transaction transaction = engine.begin(ORDER);
        transaction.enlist("database");
        outgoing.open(transaction, "stock").failed(new IOException("Read timed out"));

        assertThat(end(transaction::rollback)).isInstanceOf(Outcome.RolledBack.class);

        assertThat(database.calls).containsExactly("rollback");
        assertThat(transaction.completion().toCompletableFuture()).isNotDone();
        stock.responds.countDown();
        assertThat(await(transaction.completion())).isInstanceOf(Outcome.RolledBack.class);
    }

    /** The service died between its prepare and its response, and stays down for longer than the transaction retries. */
    @Test
    void rollbackReachesAServiceThatReturnsAfterTheTransactionHasEnded() throws Exception {
        IntStream.range(0, EngineOptions.ROLLBACK_ATTEMPTS_MAX)
                .forEach(attempt -> account.failing(new IllegalStateException("Connection refused")));
        Transaction transaction = engine.begin(ORDER);
        outgoing.open(transaction, "account").failed(new IOException("Connection reset"));

        end(transaction::rollback);

        Awaitility.await()
                .atMost(TestTimeout.LIMIT)
                .until(() -> account.branches.containsValue(BranchStatus.ROLLED_BACK));
    }

    /** As after the timeout of a circuit breaker. */
    @Test
    void callerDoesNotWaitForACallInFlight() throws Exception {
        Transaction transaction = engine.begin(ORDER);
        outgoing.open(transaction, "stock");

        assertThat(end(transaction::commit)).isInstanceOf(Outcome.RolledBack.class);
    }

    @Test
    void commitWithoutTheRefusedCallDoesNotWaitForIt() throws Exception {
        Transaction transaction = engine.begin(TOLERANT);
        transaction.prepared(transaction.enlist("database"));
        outgoing.open(transaction, "stock").answered(List.of(), List.of(), () -> "it responded");

        assertThat(end(transaction::commit)).isEqualTo(new Outcome.Committed(transaction.id(), List.of()));
        assertThat(database.calls).containsExactly("commit");
    }

    @Test
    void callerWaitsForACallWhoseVoteWasDiscarded() throws Exception {
        Transaction transaction = engine.begin(TOLERANT);
        account.failing(new IllegalStateException("busy")).failing(new IllegalStateException("busy"));
        outgoing.open(transaction, "account").discarded(new IOException("returned 409"));

        end(transaction::commit);

        assertThat(account.branches).containsValue(BranchStatus.ROLLED_BACK);
        assertThat(transaction.completion().toCompletableFuture()).isDone();
    }

    @Test
    void hangingServiceExhaustsNeitherThreadsNorOpenTransactions() throws Exception {
        for (int i = 0; i < 2 * THREADS; i++) {
            Transaction transaction = engine.begin(ORDER);
            transaction.enlist("database");
            outgoing.open(transaction, "stock").failed(new IOException("Read timed out"));
            end(transaction::rollback);
        }

        Transaction unrelated = engine.begin(ORDER);
        unrelated.enlist("database");

        assertThat(end(unrelated::commit)).isInstanceOf(Outcome.Committed.class);
    }

    @Test
    void calledServiceVotesWithoutWaitingForItsOwnUnansweredCall() throws Exception {
        BranchId self =
                new BranchId(new TransactionId("00000000000000a1", "00000000000000b2", 1), "1.0000001", "http:order");
        SubordinateTransaction transaction =
                new SubordinateTransaction(self, participant -> self.branch(), ORDER, calls, System::nanoTime);
        transaction.enlist("database");
        outgoing.open(transaction, "stock").failed(new IOException("Read timed out"));

        assertThat(await(transaction.finish())).containsExactly(new VotedBranch(self, Vote.ROLLBACK));

        assertThat(database.calls).containsExactly("rollback");
        assertThat(transaction.completion().toCompletableFuture()).isNotDone();
        stock.responds.countDown();
        assertThat(await(transaction.completion())).isInstanceOf(Outcome.RolledBack.class);
    }

    /** A called service attempts such a rollback only once. */
    @Test
    void burstOfRollbacksReachesASlowService() throws Exception {
        List<CompletableFuture<Void>> rollbacks = requestRollbacks(calls, 2 * THREADS);

        stock.responds.countDown();

        for (CompletableFuture<Void> rollback : rollbacks) {
            await(rollback);
        }
    }

    @Test
    void queueOfRollbacksHasACapacity() {
        List<CompletableFuture<Void>> rollbacks = requestRollbacks(calls, 1005);

        assertThat(rollbacks)
                .filteredOn(CompletableFuture::isCompletedExceptionally)
                .hasSize(1);
    }

    @Test
    void queuedRollbacksEndWhileTheServiceHangs() {
        ParticipantCalls impatient = new ParticipantCalls(List.of(stock), threads, timer, Duration.ofSeconds(1));

        // Four at a time, these would outlast the test.
        List<CompletableFuture<Void>> rollbacks = requestRollbacks(impatient, 1000);

        Awaitility.await().atMost(TestTimeout.LIMIT).until(() -> rollbacks.stream()
                .allMatch(CompletableFuture::isCompletedExceptionally));
    }

    @Test
    void logDoesNotClaimThatTheCallKeepsLocks() throws Exception {
        for (int i = 0; i < 6; i++) {
            account.failing(new IllegalStateException("Connection refused"));
        }
        Transaction transaction = engine.begin(ORDER);
        outgoing.open(transaction, "account").failed(new IOException("Connection refused"));

        assertThat(logOf(transaction, transaction::rollback)).doesNotContain("its locks", "returns to its caller");
    }

    /** A service that cannot read its TCC table has committed its XA branches, and still does not acknowledge. */
    @Test
    void logDoesNotClaimThatAnUnacknowledgedBranchIsStillPrepared() throws Exception {
        for (int i = 0; i < 6; i++) {
            account.failing(new IllegalStateException("UNFINISHED"));
        }
        Transaction transaction = engine.begin(ORDER);
        transaction.prepared(transaction.enlist("database"));
        transaction.prepared(transaction.enlist("http:account"));

        assertThat(logOf(transaction, transaction::commit)).contains("the branch may keep its locks");
    }

    private String logOf(Transaction transaction, Supplier<Outcome> ending) throws Exception {
        PrintStream before = System.err;
        ByteArrayOutputStream lines = new ByteArrayOutputStream();
        System.setErr(new PrintStream(lines, true, StandardCharsets.UTF_8));
        try {
            end(ending);
            await(transaction.completion());
        } finally {
            System.setErr(before);
        }
        return lines.toString(StandardCharsets.UTF_8);
    }

    private static List<CompletableFuture<Void>> requestRollbacks(ParticipantCalls calls, int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(i -> new TransactionId("00000000000000a1", "00000000000000b2", i))
                .map(id -> calls.rollbackInBackground(new BranchId(id, "1", "http:stock"))
                        .toCompletableFuture())
                .toList();
    }

    private Outcome end(Supplier<Outcome> ending) throws Exception {
        return await(CompletableFuture.supplyAsync(ending, callers));
    }

    private static <T> T await(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(TestTimeout.SECONDS, TimeUnit.SECONDS);
    }

    private static final class HangingService implements TransactionParticipant {

        final CountDownLatch responds = new CountDownLatch(1);

        @Override
        public String name() {
            return "http:stock";
        }

        @Override
        public Vote prepare(BranchId branch) {
            throw new IllegalStateException("The call has not received a response");
        }

        @Override
        public void commit(BranchId branch) {
            throw new AssertionError("A call without a vote never commits");
        }

        @Override
        public void rollback(BranchId branch) throws InterruptedException {
            responds.await();
        }

        @Override
        public BranchStatus status(BranchId branch) {
            return BranchStatus.UNKNOWN;
        }

        @Override
        public List<InDoubtBranch> inDoubt(int limit) {
            return List.of();
        }
    }
}
