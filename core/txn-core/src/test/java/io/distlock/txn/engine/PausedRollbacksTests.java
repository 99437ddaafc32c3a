package io.distlock.txn.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.simulation.Simulation;
import io.distlock.simulation.VirtualProcess;
import io.distlock.txn.BranchId;
import io.distlock.txn.HeuristicOutcome;
import io.distlock.txn.Outcome;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.log.memory.MemoryDecisionLog;
import io.distlock.txn.log.memory.MemoryDecisions;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.HeuristicException;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.spi.Vote;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs an engine with default settings in virtual time. Its last four counted attempts come after 3.15, 6.35, 11.35 and 16.35 s. */
@ExtendWith(SilentLog.class)
class PausedRollbacksTests {

    private static final String SERVICE = "http:stock";
    private static final String STEP = "coupon";
    private static final RandomGenerator SHORTEST_PAUSES = () -> 0;

    private final Simulation simulation = Simulation.withSeed(1);
    private final VirtualProcess process = simulation.process("orders");
    private final List<Outcome> completed = new ArrayList<>();
    private Function<BranchId, CompletionStage<Void>> response = branch -> refused();
    private int sent;
    private int countedFailures;

    private final TransactionEngine engine = new TransactionEngine(EngineSetup.of(
                    new MemoryDecisionLog(new MemoryDecisions(simulation.newRandom()), "test", process.clock()),
                    new Calls(),
                    new EngineRuntime(process.scheduler(), process::nanoTime, process.clock(), SHORTEST_PAUSES),
                    EngineOptions.of("test"))
            .withListener(new TransactionListener() {
                @Override
                public void callFailed(Transaction transaction, String call, Throwable failure) {
                    countedFailures++;
                }
            }));

    @ParameterizedTest
    @ValueSource(ints = {7, 9, 12, 14})
    void serviceThatReturnsGetsEachWaitingRollbackOnce(int outageSeconds) {
        rollBack(50, SERVICE);
        runSeconds(outageSeconds);
        sent = 0;

        response = branch -> acknowledged();
        runSeconds(1);

        assertThat(completed).hasSize(50).hasOnlyElementsOfType(Outcome.RolledBack.class);
        runSeconds(60);
        assertThat(sent).isEqualTo(50);
    }

    @Test
    void outageAddsOneAttemptPerSecondAndKeepsTheCountedOnes() {
        rollBack(50, SERVICE);

        runSeconds(16);
        assertThat(completed).isEmpty();
        runSeconds(1);
        assertThat(completed).hasSize(50);
        runSeconds(60);

        assertThat(countedFailures).isEqualTo(500);
        assertThat(sent).isEqualTo(500 + 14);
    }

    @Test
    void laterOutageIsProbedToo() {
        rollBack(1, SERVICE);
        runSeconds(60);

        rollBack(1, SERVICE);
        runSeconds(60);

        assertThat(sent).isEqualTo(2 * (10 + 14));
    }

    @Test
    void localParticipantGetsOnlyTheCountedAttempts() {
        rollBack(1, STEP);

        runSeconds(60);

        assertThat(sent).isEqualTo(10);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void rollbackThatAlwaysFailsDoesNotHoldBackTheOthers(long failing) {
        rollBack(3, SERVICE);
        runSeconds(7);

        response = branch -> branch.transaction().sequence() == failing ? refused() : acknowledged();
        runSeconds(2);

        assertThat(completed).hasSize(2);
    }

    @Test
    void heuristicResponseToAnEarlyAttemptIsReported() {
        rollBack(1, SERVICE);
        runSeconds(7);

        response = branch ->
                CompletableFuture.failedFuture(new HeuristicException(HeuristicOutcome.COMMITTED, "by an operator"));
        runSeconds(1);

        assertThat(completed).singleElement().isInstanceOf(Outcome.Mixed.class);
    }

    /** A retry restarts at the completion, and no cancel may be running then. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void completionWaitsForBothOverlappingAttempts(int firstToRespond) {
        List<CompletableFuture<Void>> running = new ArrayList<>();
        rollBack(1, SERVICE);
        runSeconds(7);
        response = branch -> {
            running.add(new CompletableFuture<>());
            return running.get(running.size() - 1);
        };
        runSeconds(5);
        assertThat(running).hasSize(2);

        running.get(firstToRespond).complete(null);
        assertThat(completed).isEmpty();
        running.get(1 - firstToRespond).completeExceptionally(new ConnectException());

        assertThat(completed).singleElement().isInstanceOf(Outcome.RolledBack.class);
    }

    /** Every other transaction has an unanswered call, and the rest have a prepared branch. */
    private void rollBack(int count, String participant) {
        for (int i = 0; i < count; i++) {
            EngineTransaction transaction = (EngineTransaction) engine.begin(TransactionOptions.of("order"));
            if (i % 2 == 0) {
                transaction.prepared(transaction.enlist(participant));
            } else {
                transaction.failed(transaction.enlistCall(participant), new ConnectException());
            }
            var unused = transaction
                    .rollbackAsync(Runnable::run)
                    .thenCompose(announced -> transaction.completion())
                    .thenAccept(completed::add);
        }
    }

    private void runSeconds(int seconds) {
        simulation.runFor(Duration.ofSeconds(seconds));
    }

    private static CompletionStage<Void> acknowledged() {
        return CompletableFuture.completedFuture(null);
    }

    private static CompletionStage<Void> refused() {
        return CompletableFuture.failedFuture(new ConnectException());
    }

    private final class Calls implements SimpleBranchCalls {

        @Override
        public Set<String> participants() {
            return Set.of(SERVICE, STEP);
        }

        @Override
        public Object branchStore(String participant) {
            return participant.equals(SERVICE) ? new ServiceStore("stock") : participant;
        }

        @Override
        public boolean isOnePhase(String participant) {
            return false;
        }

        @Override
        public CompletionStage<Void> rollback(BranchId branch) {
            sent++;
            return response.apply(branch);
        }

        @Override
        public CompletionStage<Vote> prepare(BranchId branch) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Boolean> commitOnePhase(BranchId branch) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Void> commit(BranchId branch) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<BranchStatus> status(BranchId branch) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<List<InDoubtBranch>> inDoubt(String participant, int limit) {
            throw new UnsupportedOperationException();
        }
    }
}
