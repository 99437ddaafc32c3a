package io.distlock.txn.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.simulation.Seeds;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Transactions across services whose instances see different databases, alongside a copy of the environment or during a failover. */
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
        Seeds.first(100)
                .sometimes(DeploymentScenario.SOMETIMES_WITH_LONG_OUTAGE)
                .run(simulation -> new DeploymentScenario(simulation, RemoteBug.NONE).playWithWrongDatabase());
    }

    @Test
    void addedTenantWhoseHashCollidesLosesNoCommit() {
        Seeds.first(100)
                .sometimes(DeploymentScenario.SOMETIMES_WITH_LONG_OUTAGE)
                .run(simulation -> new DeploymentScenario(simulation, RemoteBug.NONE).playWithCollidingTenant());
    }

    @Test
    void voteThatNamesNothingIsCaughtAsLostCommit() {
        RemoteBug bug = RemoteBug.VOTE_NAMES_NOTHING;
        Seeds.Finding finding = Seeds.first(2_000)
                .sometimes(DeploymentScenario.SOMETIMES_WITH_LONG_OUTAGE)
                .mustCatch(bug.name(), simulation -> new DeploymentScenario(simulation, bug).playWithWrongDatabase());

        assertThat(finding.failure()).hasMessageContainingAll("ROLLED_BACK", "COMMIT");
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
        Seeds.first(200)
                .sometimes(FailoverScenario.SOMETIMES_WITH_PERMANENT_REPLICA)
                .run(simulation -> new FailoverScenario(simulation, RemoteBug.NONE).playWithPermanentReplica());
    }

    @Test
    void failoverWithAnEmptyListingIsCaughtAsLostCommit() {
        RemoteBug bug = RemoteBug.REPLICA_LISTS_NOTHING;

        Seeds.Finding finding = Seeds.first(2_000)
                .sometimes(FailoverScenario.SOMETIMES)
                .mustCatch(bug.name(), simulation -> new FailoverScenario(simulation, bug).play());

        assertThat(finding.failure()).hasMessageContainingAll("ROLLED_BACK", "COMMIT");
    }

    @ParameterizedTest
    @EnumSource(names = {"UNSEEN_DATABASE_IS_EMPTY", "COPIED_LOG_ABORTS"})
    void deliberateBugIsCaughtAsLostCommit(RemoteBug bug) {
        Seeds.Finding finding = Seeds.first(2_000)
                .sometimes(DeploymentScenario.SOMETIMES)
                .mustCatch(bug.name(), simulation -> new DeploymentScenario(simulation, bug).play());

        assertThat(finding.failure()).hasMessageContainingAll("ROLLED_BACK", "COMMIT");
    }
}
