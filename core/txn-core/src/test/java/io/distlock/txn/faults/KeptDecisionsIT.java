package io.distlock.txn.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.devservers.ZooKeeperNode;
import io.distlock.txn.BranchId;
import io.distlock.txn.Heuristic;
import io.distlock.txn.TransactionId;
import io.distlock.txn.engine.EngineOptions;
import io.distlock.txn.engine.EngineRuntime;
import io.distlock.txn.engine.EngineSetup;
import io.distlock.txn.engine.FakeParticipant;
import io.distlock.txn.engine.ParticipantCalls;
import io.distlock.txn.recovery.Recovery;
import io.distlock.txn.recovery.RecoveryOptions;
import io.distlock.txn.recovery.RecoveryReport;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.DecisionLog;
import io.distlock.txn.spi.DecisionRecord;
import io.distlock.txn.spi.Incarnation;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Recovery beside 10,000 kept decisions of 2,000 former owners. It counts passes and reads, which do not depend on the machine's speed. */
@Tag("crash")
class KeptDecisionsIT {

    private static final int OWNERS = 2_000;
    private static final int DECISIONS_EACH = 5;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final FakeParticipant stock = new FakeParticipant("stock");
    private final AtomicInteger pagesRead = new AtomicInteger();

    @AfterEach
    void stop() {
        timer.shutdownNow();
        threads.shutdownNow();
    }

    @Test
    void formerOwnersHideNoCrashInADatabase() {
        try (DatabaseServer server = DatabaseServer.start(Map.of())) {
            assertRecoveredInOnePass(new LogPlace(LogKind.JDBC, server.jdbcUrl(), "kept"));
        }
    }

    @Test
    void formerOwnersHideNoCrashOnZooKeeper() {
        try (ZooKeeperNode server = ZooKeeperNode.start()) {
            assertRecoveredInOnePass(new LogPlace(LogKind.ZOOKEEPER, server.connectString(), "kept"));
        }
    }

    private void assertRecoveredInOnePass(LogPlace place) {
        place.create();
        try (DecisionLog crashing = place.open("crashing", TestTimeout.LIMIT, timer);
                DecisionLog survivor = place.open("survivor", TestTimeout.LIMIT, timer)) {
            await(crashing.incarnation()); // older than all former owners
            for (int i = 0; i < OWNERS; i++) {
                leaveKeptDecisions(survivor);
            }
            Recovery recovery = recovery(survivor);

            assertBranchesEndInOnePass(crashing, recovery);

            for (int i = 0; i < 25; i++) {
                await(recovery.pass());
            }
            assertThat(recovery.unconfirmedDecisions()).isEqualTo(OWNERS * DECISIONS_EACH);
            pagesRead.set(0);

            TransactionId committed = assertBranchesEndInOnePass(crashing, recovery);

            assertThat(await(survivor.read(committed))).isEmpty();
            assertThat(pagesRead).hasValue(2);
        }
    }

    private TransactionId assertBranchesEndInOnePass(DecisionLog crashing, Recovery recovery) {
        Incarnation owner = await(crashing.incarnation());
        BranchId decided = branch(owner, 1);
        BranchId undecided = branch(owner, 2);
        stock.prepareFor(decided);
        stock.prepareFor(undecided);
        await(crashing.commit(commitOf(decided)));
        await(crashing.fence(owner.id()));

        RecoveryReport report = await(recovery.pass());

        assertThat(report.failure()).isEmpty();
        assertThat(report.heuristics()).isZero();
        assertThat(stock.branches)
                .containsEntry(decided, BranchStatus.COMMITTED)
                .containsEntry(undecided, BranchStatus.ROLLED_BACK);
        assertThat(pagesRead).hasValueLessThan(OWNERS / 10);
        return decided.transaction();
    }

    private static void leaveKeptDecisions(DecisionLog log) {
        Incarnation owner = await(log.incarnation());
        IntStream.rangeClosed(1, DECISIONS_EACH)
                .mapToObj(sequence -> branch(owner, sequence))
                .map(branch -> log.note(Heuristic.unconfirmed(branch, Instant.now()), commitOf(branch)))
                .toList()
                .forEach(KeptDecisionsIT::await);
        await(log.fence(owner.id()));
    }

    /** Its patience exceeds the age of the branches, so that only the crash of their owner ends them. */
    private Recovery recovery(DecisionLog log) {
        DecisionLog counting = (DecisionLog) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {DecisionLog.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("decisions")) {
                        pagesRead.incrementAndGet();
                    }
                    return method.invoke(log, arguments);
                });
        return new Recovery(
                EngineSetup.of(
                        counting,
                        new ParticipantCalls(List.of(stock), threads, timer, TestTimeout.LIMIT),
                        new EngineRuntime(timer, System::nanoTime, InstantSource.system(), new SplittableRandom(1)),
                        EngineOptions.of("survivor")),
                RecoveryOptions.defaults().withPatience(Duration.ofDays(1)).withLookAfter(Duration.ofDays(1)),
                transaction -> false,
                inDoubt -> false,
                Optional.empty());
    }

    private static BranchId branch(Incarnation owner, int sequence) {
        return new BranchId(new TransactionId(owner.log(), owner.id(), sequence), "1", "stock");
    }

    private static DecisionRecord commitOf(BranchId branch) {
        return DecisionRecord.commit(branch.transaction(), List.of(branch), "orders", Instant.now());
    }

    private static <T> T await(CompletionStage<T> stage) {
        return stage.toCompletableFuture()
                .orTimeout(TestTimeout.SECONDS, TimeUnit.SECONDS)
                .join();
    }
}
