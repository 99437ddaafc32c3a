package io.distlock.txn.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.Printable;
import io.distlock.txn.BranchId;
import io.distlock.txn.engine.CoordinatorProtocol.Action.Announce;
import io.distlock.txn.engine.CoordinatorProtocol.Action.Collect;
import io.distlock.txn.engine.CoordinatorProtocol.Action.Commit;
import io.distlock.txn.engine.CoordinatorProtocol.Action.Complete;
import io.distlock.txn.engine.CoordinatorProtocol.Action.Finish;
import io.distlock.txn.engine.CoordinatorProtocol.Action.Rollback;
import io.distlock.txn.engine.CoordinatorProtocol.Action.RollbackLater;
import io.distlock.txn.spi.CommitResult.Decided;
import io.distlock.txn.spi.Decision;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Phase two: commands are retried, and the decision stays in the log until every branch has completed. */
class CoordinatorProtocolCompletionTests extends CoordinatorProtocolFixture {

    @Test
    void decisionIsCollectedOnceAfterEveryBranchHasAcknowledged() {
        givenCommitting();

        assertThat(protocol.acknowledged(STOCK)).isEmpty();
        assertThat(protocol.acknowledged(STOCK)).isEmpty();
        assertThat(protocol.acknowledged(BILLING))
                .containsExactly(new Collect(Decision.COMMIT), new Finish(committed()));
        assertThat(protocol.acknowledged(BILLING)).isEmpty();
        assertThat(protocol.awaitsWitness(BILLING)).isEmpty();
    }

    @Test
    void acknowledgementBeforeTheDecisionIsIgnored() {
        givenDeciding();

        assertThat(protocol.acknowledged(STOCK)).isEmpty();
        assertCommitsBoth(protocol.recordCommitAnswered(new Decided(COMMIT)));
    }

    @Test
    void commitIsRetriedBeyondTheLimitOfRollbacks() {
        givenCommitting();

        assertThat(protocol.unacknowledged(STOCK, failure)).containsExactly(new Commit(STOCK, 2));
        assertThat(protocol.unacknowledged(STOCK, failure)).containsExactly(new Commit(STOCK, 3));
    }

    @Test
    void failureAfterAnAcknowledgementIsIgnored() {
        givenCommitting();
        protocol.acknowledged(STOCK);

        assertThat(protocol.unacknowledged(STOCK, failure)).isEmpty();
    }

    @Test
    void failedBranchRollsBackWhileTheOthersCommit() {
        BranchId failed = new BranchId(ID, "3", "bonus");
        givenFailuresAreTolerated();
        givenFailed(failed);
        givenDeciding();

        assertThat(protocol.recordCommitAnswered(new Decided(COMMIT)))
                .containsExactly(
                        new Rollback(failed, 1),
                        new Commit(STOCK, 1),
                        new Commit(BILLING, 1),
                        new Announce(committed(STOCK, BILLING)));
        assertThat(protocol.unacknowledged(failed, failure)).containsExactly(new Rollback(failed, 2));
    }

    @Test
    void rollbackDoesNotUseTheLog() {
        givenPrepared(STOCK);

        assertRollsBack(protocol.rollback(), STOCK);
        assertThat(protocol.acknowledged(STOCK)).containsExactly(new Finish(rolledBack()));
    }

    @Test
    void recordedAbortIsCollected() {
        givenDeciding();
        protocol.recordCommitAnswered(new Decided(ABORT));
        protocol.acknowledged(STOCK);

        assertThat(protocol.acknowledged(BILLING))
                .containsExactly(new Collect(Decision.ABORT), new Finish(rolledBack()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void unacknowledgedRollbackOutlivesTheTransactionWhetherOrNotTheBranchHasVoted(boolean hasVoted) {
        if (hasVoted) {
            givenPrepared(STOCK);
        } else {
            givenFailed(STOCK);
        }
        protocol.rollback();

        assertThat(protocol.unacknowledged(STOCK, failure)).containsExactly(new Rollback(STOCK, 2));
        assertThat(protocol.unacknowledged(STOCK, failure))
                .containsExactly(new RollbackLater(STOCK), new Finish(rolledBack()));
    }

    @Test
    void fifthUnconfirmedResponseReleasesTheCallerButNotTheDecision() {
        givenCommitting();
        protocol.acknowledged(BILLING);

        assertWaitsThroughFourUnconfirmedResponses();
        assertThat(protocol.awaitsWitness(STOCK)).containsExactly(new Complete(committed()));
        assertThat(protocol.acknowledged(STOCK)).containsExactly(new Collect(Decision.COMMIT), new Finish(committed()));
    }

    @Test
    void instanceWithWorkLeftRestartsTheCount() {
        givenCommitting();
        protocol.acknowledged(BILLING);
        protocol.awaitsWitness(STOCK);

        protocol.unacknowledged(STOCK, new UnfinishedException("Still prepared"));

        assertWaitsThroughFourUnconfirmedResponses();
        assertThat(protocol.awaitsWitness(STOCK)).containsExactly(new Complete(committed()));
    }

    @Test
    void otherFailuresDoNotRestartTheCount() {
        givenCommitting();
        protocol.acknowledged(BILLING);
        assertWaitsThroughFourUnconfirmedResponses();

        protocol.unacknowledged(STOCK, failure);

        assertThat(protocol.awaitsWitness(STOCK)).containsExactly(new Complete(committed()));
    }

    @Test
    void failingBranchIsReportedAsUnfinished() {
        givenCommitting();
        protocol.acknowledged(BILLING);

        protocol.unacknowledged(STOCK, failure);

        assertThat(protocol.unfinishedReports())
                .containsExactly(new BranchReport(STOCK, "PREPARED", 2, Optional.of(Printable.of(failure))));
    }

    @Test
    void branchThatOnlyLacksAWitnessIsNotReportedAsUnfinished() {
        givenCommitting();

        protocol.awaitsWitness(STOCK);

        assertThat(protocol.unfinishedReports())
                .extracting(BranchReport::branch)
                .containsExactly(BILLING);
        assertThat(protocol.reports()).extracting(BranchReport::branch).isEqualTo(BOTH);
    }

    private void assertWaitsThroughFourUnconfirmedResponses() {
        for (int i = 0; i < 4; i++) {
            assertThat(protocol.awaitsWitness(STOCK)).isEmpty();
        }
    }
}
