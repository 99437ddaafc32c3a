package io.distlock.txn.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.simulation.Simulation;
import io.distlock.txn.BranchId;
import io.distlock.txn.DecisionLogException;
import io.distlock.txn.Heuristic;
import io.distlock.txn.TransactionId;
import io.distlock.txn.engine.EngineOptions;
import io.distlock.txn.engine.EngineRuntime;
import io.distlock.txn.engine.EngineSetup;
import io.distlock.txn.log.memory.MemoryDecisionLog;
import io.distlock.txn.log.memory.MemoryDecisions;
import io.distlock.txn.spi.DecisionLog;
import io.distlock.txn.spi.DecisionRecord;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.spi.Incarnation;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A log, another process's incarnation in it, and two participants. Everything completes on the test thread. */
abstract class RecoveryFixture {

    static final Duration KEEP_UNCONFIRMED = Duration.ofDays(30);

    Instant now = Instant.EPOCH;
    final MemoryDecisions decisions = new MemoryDecisions(new SplittableRandom(1));
    final Incarnation owner = decisions.open("coordinator", now);
    final FakeBranchCalls calls = new FakeBranchCalls();
    final RecoveryFindings findings = new RecoveryFindings(otherLog -> false);

    /** By the name of the log's method that fails. */
    final Map<String, DecisionLogException> logFailures = new HashMap<>();

    final EngineSetup setup = EngineSetup.of(
            withFailures(new MemoryDecisionLog(decisions, "survivor", () -> now)),
            calls,
            new EngineRuntime(
                    Simulation.withSeed(1).process("survivor").scheduler(),
                    () -> 0,
                    () -> now,
                    new SplittableRandom(1)),
            EngineOptions.of("survivor"));
    final BranchNotifier notifier = new BranchNotifier(setup, new FailingBranches());

    TransactionId transaction(long sequence) {
        return new TransactionId(owner.log(), owner.id(), sequence);
    }

    BranchId stock(long sequence) {
        return new BranchId(transaction(sequence), "1", "stock");
    }

    BranchId billing(long sequence) {
        return new BranchId(transaction(sequence), "2", "billing");
    }

    /** Prepares the branches of one transaction, and records COMMIT. */
    DecisionRecord givenCommit(BranchId... branches) {
        for (BranchId branch : branches) {
            calls.add(new InDoubtBranch(branch, Duration.ZERO));
        }
        DecisionRecord commit = DecisionRecord.commit(branches[0].transaction(), List.of(branches), "coordinator", now);
        decisions.commit(commit);
        return commit;
    }

    /** Records COMMIT for two branches that are absent, and marks one as unconfirmed. */
    void givenUnconfirmed(long sequence) {
        DecisionRecord commit = givenCommit(stock(sequence), billing(sequence));
        commit.branches().forEach(calls::lose);
        decisions.note(Heuristic.unconfirmed(stock(sequence), now), commit);
    }

    void givenLogFails(String method) {
        logFailures.put(method, new DecisionLogException("The log is unavailable"));
    }

    DecisionRecord recorded(long sequence) {
        return decisions.read(transaction(sequence)).orElseThrow();
    }

    RecoveryReport report() {
        return findings.report(now);
    }

    static <T> T resultOf(CompletionStage<T> stage) {
        assertThat(stage).isDone();
        return stage.toCompletableFuture().join();
    }

    private DecisionLog withFailures(DecisionLog log) {
        return (DecisionLog) Proxy.newProxyInstance(
                DecisionLog.class.getClassLoader(), new Class<?>[] {DecisionLog.class}, (proxy, method, arguments) -> {
                    DecisionLogException failure = logFailures.get(method.getName());
                    return failure == null ? method.invoke(log, arguments) : CompletableFuture.failedFuture(failure);
                });
    }
}
