package io.distlock.txn.engine;

import io.distlock.simulation.Simulation;
import io.distlock.simulation.VirtualProcess;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.log.memory.MemoryDecisionLog;
import io.distlock.txn.log.memory.MemoryDecisions;
import io.distlock.txn.spi.BranchStatus;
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

/** An engine with default settings and the shortest pauses, in virtual time. The test supplies the responses of its participants. */
final class ServiceRig implements SimpleBranchCalls {

    static final String SERVICE = "http:stock";
    static final String STEP = "coupon";

    final List<BranchId> commits = new ArrayList<>();
    final List<BranchId> rollbacks = new ArrayList<>();
    Function<BranchId, CompletionStage<Void>> onCommit = branch -> acknowledged();
    Function<BranchId, CompletionStage<Void>> onRollback = branch -> acknowledged();

    private final Simulation simulation = Simulation.withSeed(1);
    private final VirtualProcess process = simulation.process("orders");
    private final TransactionEngine engine = new TransactionEngine(EngineSetup.of(
            new MemoryDecisionLog(new MemoryDecisions(simulation.newRandom()), "test", process.clock()),
            this,
            new EngineRuntime(process.scheduler(), process::nanoTime, process.clock(), () -> 0),
            EngineOptions.of("test")));

    static CompletionStage<Void> acknowledged() {
        return CompletableFuture.completedFuture(null);
    }

    static CompletionStage<Void> refused() {
        return CompletableFuture.failedFuture(new ConnectException());
    }

    EngineTransaction begin() {
        return (EngineTransaction) engine.begin(TransactionOptions.of("order"));
    }

    void runSeconds(int seconds) {
        simulation.runFor(Duration.ofSeconds(seconds));
    }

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
    public CompletionStage<Void> commit(BranchId branch) {
        commits.add(branch);
        return onCommit.apply(branch);
    }

    @Override
    public CompletionStage<Void> rollback(BranchId branch) {
        rollbacks.add(branch);
        return onRollback.apply(branch);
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
    public CompletionStage<BranchStatus> status(BranchId branch) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<List<InDoubtBranch>> inDoubt(String participant, int limit) {
        throw new UnsupportedOperationException();
    }
}
