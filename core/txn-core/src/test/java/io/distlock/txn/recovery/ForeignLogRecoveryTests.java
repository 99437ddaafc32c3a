package io.distlock.txn.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.simulation.Simulation;
import io.distlock.simulation.VirtualProcess;
import io.distlock.txn.BranchId;
import io.distlock.txn.DecisionLogException;
import io.distlock.txn.Heuristic;
import io.distlock.txn.HeuristicOutcome;
import io.distlock.txn.TransactionId;
import io.distlock.txn.engine.EngineOptions;
import io.distlock.txn.engine.EngineRuntime;
import io.distlock.txn.engine.EngineSetup;
import io.distlock.txn.engine.FakeParticipant;
import io.distlock.txn.engine.ParticipantCalls;
import io.distlock.txn.log.memory.MemoryDecisionLog;
import io.distlock.txn.log.memory.MemoryDecisions;
import io.distlock.txn.remote.RemoteCalls;
import io.distlock.txn.remote.RemoteKeys;
import io.distlock.txn.remote.RemoteOptions;
import io.distlock.txn.remote.RemoteRuntime;
import io.distlock.txn.remote.ServiceLogClient;
import io.distlock.txn.remote.ServiceLogFixtures;
import io.distlock.txn.remote.ServiceLogServer;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.Decision;
import io.distlock.txn.spi.DecisionRecord;
import io.distlock.txn.spi.HeuristicException;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.spi.Incarnation;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Recovery through the production log client and servers. Everything runs on the test thread, and every branch is one hour old. */
class ForeignLogRecoveryTests {

    private static final int PAGE = 4;

    private final Simulation simulation = Simulation.withSeed(1);
    private final VirtualProcess process = simulation.process("inventory");
    private final RandomGenerator random = new SplittableRandom(1);
    private final RemoteRuntime runtime = new RemoteRuntime(
            new RemoteKeys("k", Map.of("k", new byte[32])), process.clock(), process::nanoTime, random);
    private final FakeParticipant stock = new FakeParticipant("stock");
    private final FakeParticipant bonus = new FakeParticipant("bonus");
    private final Initiator orders = new Initiator("orders");
    private final Initiator returns = new Initiator("returns");
    private final ServiceLogClient client = new ServiceLogClient(
            Map.of("orders", runtime, "returns", runtime),
            (service, request) -> (service.equals("orders") ? orders : returns).receive(request));
    private final Recovery recovery = new Recovery(
            EngineSetup.of(
                    new MemoryDecisionLog(new MemoryDecisions(random), "inventory", process.clock()),
                    new ParticipantCalls(
                            List.of(stock, bonus), process.scheduler(), process.scheduler(), Duration.ofMinutes(1)),
                    new EngineRuntime(process.scheduler(), process::nanoTime, process.clock(), random),
                    EngineOptions.of("inventory")),
            new RecoveryOptions(
                    Duration.ofSeconds(3), Duration.ofHours(2), Duration.ofSeconds(3), 100, PAGE, Duration.ofDays(30)),
            transaction -> false,
            branch -> false,
            Optional.of(client));

    @Test
    void commitIsAppliedWithoutCollectingOrRetiring() {
        BranchId branch = orders.committed();
        orders.crash();

        passes(2);

        assertThat(stock.status(branch)).isEqualTo(BranchStatus.COMMITTED);
        assertThat(orders.decisions.read(branch.transaction())).isPresent();
    }

    @Test
    void participantThatCannotBeListedIsNotWaitedForAgain() {
        BranchId branch = orders.committed();
        AtomicInteger listings = new AtomicInteger();
        bonus.beforeScan(() -> {
            listings.incrementAndGet();
            throw new IllegalStateException("No connection is available");
        });

        passes(1);

        assertThat(stock.status(branch)).isEqualTo(BranchStatus.COMMITTED);
        assertThat(listings).hasValue(1);
    }

    @Test
    void liveCoordinatorMayDecideUntilTheDeadline() {
        BranchId waiting = orders.prepared();
        BranchId overdue = orders.prepared();
        stock.left.put(overdue, Duration.ofMinutes(-1));

        passes(1);

        assertThat(stock.status(waiting)).isEqualTo(BranchStatus.PREPARED);
        assertThat(orders.decisions.read(waiting.transaction())).isEmpty();
        assertThat(stock.status(overdue)).isEqualTo(BranchStatus.ROLLED_BACK);
    }

    @Test
    void orphanedBranchRecordsAbort() {
        BranchId branch = orders.prepared();
        orders.crash();

        passes(1);

        assertThat(orders.decisions.read(branch.transaction()))
                .map(DecisionRecord::decision)
                .contains(Decision.ABORT);
        assertThat(stock.status(branch)).isEqualTo(BranchStatus.ROLLED_BACK);
    }

    @Test
    void branchThatCommitsDuringTheRequestIsNotRolledBack() {
        BranchId branch = orders.prepared();
        orders.crash();
        CompletableFuture<String> delayed = new CompletableFuture<>();
        orders.network = request -> delayed;
        passes(1);

        stock.commit(branch);
        delayed.complete("delivered");
        passes(1);

        assertThat(stock.calls).containsExactly("commit");
    }

    @Test
    void heuristicOutcomeIsNotedInTheLogOfTheInitiator() {
        BranchId branch = orders.committed();
        stock.failing(new HeuristicException(HeuristicOutcome.ROLLED_BACK, "manual"));

        passes(1);

        assertThat(orders.decisions.read(branch.transaction()).orElseThrow().heuristics())
                .extracting(Heuristic::outcome)
                .containsExactly(HeuristicOutcome.ROLLED_BACK);
    }

    @Test
    void passReadsSeveralPages() {
        repeat(3 * PAGE + 1, orders::committed);

        passes(1);

        assertThat(stock.calls).hasSize(3 * PAGE + 1).containsOnly("commit");
    }

    @Test
    void nextPassContinuesAfterThePageLimit() {
        repeat(10 * PAGE, orders::prepared);
        BranchId last = orders.committed();

        passes(1);
        assertThat(stock.status(last)).isEqualTo(BranchStatus.PREPARED);

        passes(1);
        assertThat(stock.status(last)).isEqualTo(BranchStatus.COMMITTED);
    }

    @Test
    void failingRequestsDoNotStarveLaterBranches() {
        repeat(5, orders::prepared);
        BranchId last = orders.committed();
        orders.network = request -> request.path().contains(last.transaction().toString()) ? delivered() : refused();

        passes(2);

        assertThat(stock.status(last)).isEqualTo(BranchStatus.COMMITTED);
    }

    @Test
    void unresponsiveLogDelaysNoOtherAndGetsOneRequestAtATime() {
        repeat(2, orders::committed);
        orders.network = request -> new CompletableFuture<>();
        passes(1);
        BranchId other = returns.committed();

        passes(1);

        assertThat(stock.status(other)).isEqualTo(BranchStatus.COMMITTED);
        assertThat(orders.requests).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void backlogOfAnUnreachableLogHidesNoOtherLog(boolean probed) {
        if (probed) {
            assertThat(client.probe("returns")).isCompleted();
        }
        repeat(200, orders::committed);
        orders.network = request -> refused();
        BranchId other = returns.committed();
        assertThat(stock.inDoubt(PAGE)).extracting(InDoubtBranch::branch).doesNotContain(other);

        passes(1);

        assertThat(stock.status(other)).isEqualTo(BranchStatus.COMMITTED);
    }

    @Test
    void overdueBranchStaysInDoubtUntilItsLogResponds() {
        BranchId branch = orders.committed();
        stock.left.put(branch, Duration.ofMinutes(-1));
        orders.network = request -> refused();

        passes(5);
        assertThat(stock.calls).isEmpty();
        assertThat(recovery.failure(branch).orElseThrow().lastError()).contains("Connection refused");

        orders.network = request -> delivered();
        passes(1);
        assertThat(stock.status(branch)).isEqualTo(BranchStatus.COMMITTED);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 200})
    void outageCausesOneWarningWhateverTheBacklog(int branches) {
        repeat(branches, orders::committed);
        orders.network = request -> refused();
        PrintStream original = System.err;
        ByteArrayOutputStream output = new ByteArrayOutputStream();

        System.setErr(new PrintStream(output, true, StandardCharsets.UTF_8));
        try {
            passes(10);
        } finally {
            System.setErr(original);
        }

        assertThat(output.toString(StandardCharsets.UTF_8).lines())
                .filteredOn(line -> line.contains("WARN") && line.contains(orders.coordinator.log()))
                .hasSize(1);
    }

    private void passes(int count) {
        repeat(count, () -> {
            CompletionStage<RecoveryReport> pass = recovery.pass();
            simulation.runFor(Duration.ofSeconds(1));
            assertThat(pass).isCompleted();
        });
    }

    private static void repeat(int count, Runnable action) {
        IntStream.range(0, count).forEach(i -> action.run());
    }

    private static CompletionStage<String> delivered() {
        return CompletableFuture.completedFuture("delivered");
    }

    private static CompletionStage<String> refused() {
        return CompletableFuture.failedFuture(new DecisionLogException("Connection refused"));
    }

    private final class Initiator {

        final MemoryDecisions decisions;
        final Incarnation coordinator;
        final ServiceLogServer server;
        Function<RemoteCalls.Order, CompletionStage<String>> network = request -> delivered();
        int requests;

        /** Three digits, so that pages list branches in order of creation. */
        long sequence = 0x100;

        Initiator(String name) {
            decisions = ServiceLogFixtures.decisionsOf(name, random);
            coordinator = decisions.open(name, Instant.EPOCH);
            server = new ServiceLogServer(
                    runtime,
                    RemoteOptions.of(name),
                    new MemoryDecisionLog(decisions, name, process.clock()),
                    heuristic -> {});
        }

        BranchId prepared() {
            BranchId branch = new BranchId(
                    new TransactionId(coordinator.log(), coordinator.id(), sequence++), "1.0000001.1", "stock");
            stock.prepareFor(branch);
            return branch;
        }

        BranchId committed() {
            BranchId branch = prepared();
            BranchId delivery = new BranchId(branch.transaction(), "1.0000001", "http:inventory");
            decisions.commit(
                    DecisionRecord.commit(branch.transaction(), List.of(delivery), "coordinator", Instant.EPOCH));
            return branch;
        }

        void crash() {
            decisions.fence(coordinator.id());
        }

        CompletionStage<RemoteCalls.Answer> receive(RemoteCalls.Order request) {
            requests++;
            return network.apply(request).thenCompose(arrived -> ServiceLogFixtures.serve(server, request));
        }
    }
}
