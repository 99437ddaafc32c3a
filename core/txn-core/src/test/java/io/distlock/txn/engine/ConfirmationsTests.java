package io.distlock.txn.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.simulation.Simulation;
import io.distlock.txn.BranchId;
import io.distlock.txn.Heuristic;
import io.distlock.txn.TransactionId;
import io.distlock.txn.log.memory.MemoryDecisionLog;
import io.distlock.txn.log.memory.MemoryDecisions;
import io.distlock.txn.spi.DecisionRecord;
import io.distlock.txn.spi.Incarnation;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** A COMMIT decision may be deleted only if every branch has a witness. */
class ConfirmationsTests {

    private final MemoryDecisions decisions = new MemoryDecisions(new SplittableRandom(1));
    private final InstantSource clock = InstantSource.fixed(Instant.EPOCH);
    private final MemoryDecisionLog log = new MemoryDecisionLog(decisions, "coordinator", clock);
    private final Incarnation owner = decisions.open("coordinator", Instant.EPOCH);
    private final TransactionId id = new TransactionId(owner.log(), owner.id(), 1);
    private final BranchId database = new BranchId(id, "1", "stock");
    private final BranchId service = new BranchId(id, "2.1", "http:billing");
    private final DecisionRecord commit =
            DecisionRecord.commit(id, List.of(database, service), "coordinator", Instant.EPOCH);
    private Duration uptime = Duration.ofHours(1);
    private final Confirmations confirmations = new Confirmations(
            commit,
            new EngineRuntime(
                    Simulation.withSeed(1).process("coordinator").scheduler(),
                    () -> uptime.toNanos(),
                    clock,
                    new SplittableRandom(1)));

    @Test
    void witnessVouchesOnlyForItsBranch() {
        confirmations.witnessed(database);

        assertThat(confirmations.pending()).containsExactly(service);
        assertThat(confirmations.allowDeletion()).isFalse();
    }

    @Test
    void witnessesOfAllBranchesAllowTheDeletion() {
        confirmations.witnessed(database);
        confirmations.witnessed(service);

        assertThat(confirmations.pending()).isEmpty();
        assertThat(confirmations.allowDeletion()).isTrue();
    }

    @Test
    void branchThatItsDatabaseLacksIsNeitherRetriedNorWitnessed() {
        confirmations.witnessed(service);

        assertThat(confirmations.missing(database)).isFalse();
        assertThat(confirmations.pending()).isEmpty();
        assertThat(confirmations.allowDeletion()).isFalse();
    }

    @Test
    void serviceIsRetriedWhileAnotherInstanceMayBeTheWitness() {
        confirmations.missing(service);
        uptime = uptime.plus(Confirmations.WITNESS_WAIT).minusNanos(1);

        assertThat(confirmations.missing(service)).isTrue();
        assertThat(confirmations.pending()).contains(service);
    }

    @Test
    void havingWaitedIsNoWitness() {
        confirmations.witnessed(database);
        givenTheWaitHasElapsed();

        assertThat(confirmations.missing(service)).isFalse();
        assertThat(confirmations.pending()).isEmpty();
        assertThat(confirmations.allowDeletion()).isFalse();
    }

    @Test
    void instanceWithWorkLeftRestartsTheWait() {
        givenTheWaitHasElapsed();

        confirmations.failed(service, new UnfinishedException("Still prepared"));

        assertThat(confirmations.missing(service)).isTrue();
    }

    @Test
    void otherFailuresAreRetriedWithoutRestartingTheWait() {
        givenTheWaitHasElapsed();

        confirmations.failed(service, new IOException("Connection reset"));

        assertThat(confirmations.pending()).contains(service);
        assertThat(confirmations.missing(service)).isFalse();
    }

    @Test
    void everyUnconfirmedBranchIsMarkedInTheLog() {
        decisions.commit(commit);
        givenTheWaitHasElapsed();
        confirmations.missing(database);
        confirmations.missing(service);

        assertThat(confirmations.keepIn(log)).isCompleted();
        assertThat(decisions.read(id).orElseThrow().heuristics())
                .containsExactly(
                        Heuristic.unconfirmed(database, Instant.EPOCH), Heuristic.unconfirmed(service, Instant.EPOCH));
    }

    private void givenTheWaitHasElapsed() {
        confirmations.missing(service);
        uptime = uptime.plus(Confirmations.WITNESS_WAIT);
    }
}
