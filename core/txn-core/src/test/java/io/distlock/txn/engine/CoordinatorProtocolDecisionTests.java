package io.distlock.txn.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.BranchId;
import io.distlock.txn.Outcome;
import io.distlock.txn.TransactionRolledBackException;
import io.distlock.txn.engine.CoordinatorProtocol.Action.Announce;
import io.distlock.txn.engine.CoordinatorProtocol.Action.Commit;
import io.distlock.txn.engine.CoordinatorProtocol.Action.Inquire;
import io.distlock.txn.engine.CoordinatorProtocol.Action.RecordCommit;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.CommitResult.Decided;
import io.distlock.txn.spi.CommitResult.Fenced;
import io.distlock.txn.spi.Resolution;
import io.distlock.txn.spi.Vote;
import org.junit.jupiter.api.Test;

/** Once COMMIT is proposed, only the log or a completed branch determines the outcome. */
class CoordinatorProtocolDecisionTests extends CoordinatorProtocolFixture {

    @Test
    void recordedCommitCommitsEveryBranch() {
        givenDeciding();

        assertCommitsBoth(protocol.recordCommitAnswered(new Decided(COMMIT)));
    }

    @Test
    void abortThatWasRecordedFirstWins() {
        givenDeciding();

        assertRollsBack(protocol.recordCommitAnswered(new Decided(ABORT)), STOCK, BILLING);
        assertThat(rollbackCause()).hasMessageContaining(ABORT.writer());
    }

    @Test
    void abortAfterAnUnansweredProposalHasThatFailureAsItsCause() {
        givenDeciding();
        protocol.recordCommitUnanswered(failure);

        assertRollsBack(protocol.recordCommitAnswered(new Decided(ABORT)), STOCK, BILLING);
        assertThat(rollbackCause()).hasMessageContaining(ABORT.writer()).hasCause(failure);
    }

    @Test
    void deadlineAndLateVotesCannotRollBackAProposedCommit() {
        givenDeciding();

        assertThat(protocol.deadlinePassed(failure)).isEmpty();
        assertThat(protocol.voteMissing(STOCK, failure)).isEmpty();
        assertThat(protocol.voted(STOCK, Vote.PREPARED)).isEmpty();
        assertThat(protocol.voted(STOCK, Vote.ROLLBACK)).isEmpty();
        assertCommitsBoth(protocol.recordCommitAnswered(new Decided(COMMIT)));
    }

    @Test
    void proposalIsRetriedUntilTheLogResponds() {
        givenDeciding();

        assertThat(protocol.recordCommitUnanswered(failure)).containsExactly(new RecordCommit(BOTH, 2));
        assertThat(protocol.recordCommitUnanswered(failure)).containsExactly(new RecordCommit(BOTH, 3));
        assertThat(protocol.doubt()).containsSame(failure);
        assertCommitsBoth(protocol.recordCommitAnswered(new Decided(COMMIT)));
        assertThat(protocol.doubt()).isEmpty();
    }

    @Test
    void fencedFirstProposalRollsBack() {
        givenDeciding();

        assertRollsBack(protocol.recordCommitAnswered(new Fenced()), STOCK, BILLING);
        assertThat(rollbackCause()).isInstanceOf(TransactionRolledBackException.class);
    }

    @Test
    void fencedRetryStartsAnInquiryBecauseTheFirstProposalMayHaveSucceeded() {
        givenDeciding();
        protocol.recordCommitUnanswered(failure);

        assertThat(protocol.recordCommitAnswered(new Fenced())).containsExactly(new Inquire(BOTH, 3));
    }

    @Test
    void inquiryAppliesACommitInTheLog() {
        givenInquiring();

        assertCommitsBoth(protocol.commitFound(COMMIT));
    }

    @Test
    void inquiryIgnoresAnAbortBecauseItMayFollowADeletedCommit() {
        givenInquiring();

        assertThat(protocol.commitFound(ABORT)).isEmpty();
    }

    @Test
    void committedBranchProvesTheCommit() {
        givenInquiring();

        assertThat(protocol.statusFound(STOCK, BranchStatus.COMMITTED))
                .containsExactly(new Commit(BILLING, 1), new Announce(committed(BILLING)));
    }

    @Test
    void rolledBackBranchProvesTheRollback() {
        givenInquiring();

        assertRollsBack(protocol.statusFound(STOCK, BranchStatus.ROLLED_BACK), BILLING);
        assertThat(rollbackCause()).hasCause(failure);
    }

    @Test
    void preparedOrAbsentBranchProvesNothing() {
        givenInquiring();

        assertThat(protocol.statusFound(STOCK, BranchStatus.PREPARED)).isEmpty();
        assertThat(protocol.statusFound(BILLING, BranchStatus.UNKNOWN)).isEmpty();
        assertThat(protocol.nothingFound()).containsExactly(new Inquire(BOTH, 4));
    }

    @Test
    void inquiryOmitsAFailedBranchBecauseItRollsBackUnderEitherDecision() {
        givenFailuresAreTolerated();
        givenFailed(new BranchId(ID, "3", "bonus"));
        givenInquiring();

        assertThat(protocol.nothingFound()).containsExactly(new Inquire(BOTH, 4));
    }

    @Test
    void outcomeThatTheLogAndAllBranchesHaveForgottenStaysInDoubt() {
        givenInquiring();

        assertEndsAs(protocol.outcomeForgotten(), new Outcome.InDoubt(ID, failure));
    }

    @Test
    void lateResponsesDoNotChangeAKnownOutcome() {
        givenInquiring();
        protocol.commitFound(COMMIT);

        assertThat(protocol.recordCommitAnswered(new Decided(ABORT))).isEmpty();
        assertThat(protocol.recordCommitAnswered(new Fenced())).isEmpty();
        assertThat(protocol.recordCommitUnanswered(failure)).isEmpty();
        assertThat(protocol.recordAbortAnswered(new Resolution.Recorded(ABORT))).isEmpty();
        assertThat(protocol.recordAbortUnanswered(failure)).isEmpty();
        assertThat(protocol.commitFound(COMMIT)).isEmpty();
        assertThat(protocol.statusFound(STOCK, BranchStatus.ROLLED_BACK)).isEmpty();
        assertThat(protocol.nothingFound()).isEmpty();
        assertThat(protocol.outcomeForgotten()).isEmpty();
        assertThat(protocol.state()).isEqualTo(TransactionState.COMMITTING);
    }

    private void givenInquiring() {
        givenDeciding();
        protocol.recordCommitUnanswered(failure);
        protocol.recordCommitAnswered(new Fenced());
    }
}
