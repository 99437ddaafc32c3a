package io.distlock.txn.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.simulation.Simulation;
import io.distlock.simulation.VirtualProcess;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RemainingRollbacksTests {

    private final Simulation simulation = Simulation.withSeed(1);
    private final VirtualProcess process = simulation.process("orders");
    private final RemainingRollbacks remaining =
            new RemainingRollbacks(this::rollback, process.scheduler(), process::nanoTime);
    private final List<BranchId> sent = new ArrayList<>();
    private final List<BranchId> rolledBack = new ArrayList<>();
    private Predicate<BranchId> succeeds = branch -> false;

    @Test
    void serviceThatReturnsGetsTheOldestRollbacksWithinOneInterval() {
        List<BranchId> branches = add(5 * RemainingRollbacks.KEPT_MAX);
        simulation.runFor(Duration.ofSeconds(67));
        assertThat(sent).hasSizeBetween(30, 35);

        succeeds = branch -> true;
        simulation.runFor(RemainingRollbacks.INTERVAL);

        assertThat(rolledBack).containsExactlyInAnyOrderElementsOf(branches.subList(0, RemainingRollbacks.KEPT_MAX));
        assertThat(rolledBack.get(1)).isEqualTo(branches.get(0));
    }

    @Test
    void rollbackThatAlwaysFailsDoesNotHoldBackTheOthers() {
        List<BranchId> branches = add(3);
        succeeds = branch -> !branch.equals(branches.get(0));

        simulation.runFor(RemainingRollbacks.INTERVAL.multipliedBy(3));

        assertThat(rolledBack).containsExactlyElementsOf(branches.subList(1, 3));
    }

    @Test
    void rollbackIsLeftToRecoveryAfterAnHourAndALaterOneIsSentAgain() {
        add(1);
        simulation.runFor(RemainingRollbacks.KEPT_FOR.plusMinutes(1));
        succeeds = branch -> true;
        simulation.runFor(Duration.ofMinutes(1));
        assertThat(rolledBack).isEmpty();

        List<BranchId> later = add(1);
        simulation.runFor(Duration.ofMinutes(1));

        assertThat(rolledBack).isEqualTo(later);
    }

    private List<BranchId> add(int count) {
        List<BranchId> branches = IntStream.rangeClosed(1, count)
                .mapToObj(number ->
                        new BranchId(new TransactionId("0".repeat(16), "1".repeat(16), number), "1", "http:stock"))
                .toList();
        branches.forEach(remaining::add);
        return branches;
    }

    private CompletionStage<Void> rollback(BranchId branch) {
        sent.add(branch);
        if (!succeeds.test(branch)) {
            return CompletableFuture.failedFuture(new IOException("Connection refused"));
        }
        rolledBack.add(branch);
        return CompletableFuture.completedFuture(null);
    }
}
