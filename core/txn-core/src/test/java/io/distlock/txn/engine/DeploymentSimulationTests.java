package io.distlock.txn.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.simulation.Scenario;
import io.distlock.simulation.Seeds;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Transactions across services whose instances see different databases, alongside a copy of the environment or during a failover. */
@Tag("slow")
@ExtendWith(SilentLog.class)
class DeploymentSimulationTests {

    @Test
    void transactionsAreAtomicAndComplete() {
        Seeds.first(200)
                .sometimes(DeploymentScenario.SOMETIMES)
                .run(simulation -> new DeploymentScenario(simulation, RemoteBug.NONE).play());
    }

    @Test
    void thirdLevelCallKeepsItsDecisionUntilAnInstanceWithItsStoresHasCommitted() {
        Seeds.first(1)
                .sometimes(DeploymentScenario.SOMETIMES)
                .replay(2405, simulation -> new DeploymentScenario(simulation, RemoteBug.NONE).play());
    }

    @Test
    void instanceOnAnotherDatabaseLosesNoCommit() {
        sample(40, DeploymentScenario.SOMETIMES_WITH_LONG_OUTAGE, simulation -> new DeploymentScenario(
                        simulation, RemoteBug.NONE)
                .playWithWrongDatabase());
    }

    @Test
    void addedTenantWhoseHashCollidesLosesNoCommit() {
        sample(40, DeploymentScenario.SOMETIMES_WITH_LONG_OUTAGE, simulation -> new DeploymentScenario(
                        simulation, RemoteBug.NONE)
                .playWithCollidingTenant());
    }

    @Test
    void movedAddressesWithEqualIdentitiesLoseNoCommit() {
        Seeds.first(100)
                .sometimes(RemoteScenario.SOMETIMES)
                .run(simulation -> WitnessScenario.playWithMovedAddresses(simulation, RemoteBug.NONE));
    }

    @Test
    void healthyCallsBehindALoadBalancerKeepNoDecisionAndNeedOneCommandPerVote() {
        sample(30, RemoteScenario.SOMETIMES, WitnessScenario::playHealthy);
    }

    @Test
    void keptDecisionsExpire() {
        sample(3, RemoteScenario.SOMETIMES, WitnessScenario::playUntilExpiry);
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "MISSING_BRANCH_IS_WITNESSED",
                "UNCONFIRMED_IS_ACKNOWLEDGED",
                "ONE_WITNESS_FOR_ALL",
                "KEPT_DECISION_DELETED"
            })
    void deletionWithoutAWitnessIsCaughtAsLostCommit(RemoteBug bug) {
        Seeds.Finding finding = Seeds.first(2_000)
                .likely(2, 9, 26)
                .sometimes(RemoteScenario.SOMETIMES)
                .mustCatch(bug.name(), simulation -> WitnessScenario.playWithMovedAddresses(simulation, bug));

        assertThat(finding.failure()).hasMessageContainingAll("ROLLED_BACK", "COMMIT");
    }

    @ParameterizedTest
    @CsvSource({"UNFINISHED_IS_UNCONFIRMED, too early", "UNCONFIRMED_IS_NOT_COUNTED, too long"})
    void wrongWaitForAWitnessIsCaught(RemoteBug bug, String message) {
        Seeds.Finding finding = Seeds.first(2_000)
                .sometimes(RemoteScenario.SOMETIMES)
                .mustCatch(bug.name(), simulation -> WitnessScenario.playWithMovedAddresses(simulation, bug));

        assertThat(finding.failure()).hasMessageContaining(message);
    }

    @Test
    void voteThatNamesNothingLosesNoCommit() {
        sample(10, DeploymentScenario.SOMETIMES_WITH_LONG_OUTAGE, simulation -> new DeploymentScenario(
                        simulation, RemoteBug.VOTE_NAMES_NOTHING)
                .playWithWrongDatabase());
    }

    @Test
    void voteOfADemotedServerIsCaughtAsLostCommit() {
        RemoteBug bug = RemoteBug.DEMOTED_SERVER_VOTES;
        Seeds.Finding finding = Seeds.first(2_000)
                .sometimes(FailoverScenario.SOMETIMES)
                .mustCatch(bug.name(), simulation -> new FailoverScenario(simulation, bug).play());

        assertThat(finding.failure()).hasMessageContainingAll("stock is null", "COMMIT");
    }

    @Test
    void failoverSplitsNoTransaction() {
        Seeds.first(200)
                .sometimes(FailoverScenario.SOMETIMES)
                .run(simulation -> new FailoverScenario(simulation, RemoteBug.NONE).play());
    }

    @Test
    void failoverBesideAPermanentReplicaLeavesNoCommitUnacknowledged() {
        Seeds.first(100)
                .sometimes(FailoverScenario.SOMETIMES_WITH_PERMANENT_REPLICA)
                .run(simulation -> new FailoverScenario(simulation, RemoteBug.NONE).playWithPermanentReplica());
    }

    @Test
    void emptyListingOfAReplicaLosesNoCommit() {
        sample(10, RemoteScenario.SOMETIMES, simulation -> new FailoverScenario(
                        simulation, RemoteBug.REPLICA_LISTS_NOTHING)
                .play());
    }

    @Test
    void emptyListingOfAnUnseenDatabaseLosesNoCommit() {
        sample(10, DeploymentScenario.SOMETIMES, simulation -> new DeploymentScenario(
                        simulation, RemoteBug.UNSEEN_DATABASE_IS_EMPTY)
                .play());
    }

    @Test
    void abortByACopiedLogIsCaughtAsLostCommit() {
        RemoteBug bug = RemoteBug.COPIED_LOG_ABORTS;
        Seeds.Finding finding = Seeds.first(2_000)
                .sometimes(DeploymentScenario.SOMETIMES)
                .mustCatch(bug.name(), simulation -> new DeploymentScenario(simulation, bug).play());

        assertThat(finding.failure()).hasMessageContainingAll("ROLLED_BACK", "COMMIT");
    }

    /** Runs seeds without requiring every declared event, for a scenario that has no faults or too few seeds for that. */
    private static void sample(int count, String[] events, Scenario scenario) {
        Seeds seeds = Seeds.first(count).sometimes(events);
        LongStream.rangeClosed(
                        1, Integer.getInteger("simulation.seeds", count * Integer.getInteger("simulation.factor", 1)))
                .forEach(seed -> seeds.replay(seed, scenario));
    }
}
