package io.distlock.txn.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.distlock.txn.BranchId;
import io.distlock.txn.engine.CoordinatorProtocol.Action.EndOverdue;
import io.distlock.txn.engine.CoordinatorProtocol.Action.Prepare;
import io.distlock.txn.engine.CoordinatorProtocol.Action.RecordCommit;
import io.distlock.txn.engine.CoordinatorProtocol.Action.Rollback;
import io.distlock.txn.spi.Vote;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Phase one: COMMIT is proposed only if every branch has voted in time, and none against. */
class CoordinatorProtocolVotingTests extends CoordinatorProtocolFixture {

    @Test
    void commitAsksOnlyTheBranchesThatHaveNotVoted() {
        givenEnlisted(STOCK, BILLING);

        assertThat(protocol.prepared(STOCK)).isEmpty();
        assertThat(protocol.commit()).containsExactly(new Prepare(BILLING));
    }

    @Test
    void votesDecideNothingBeforeTheApplicationCommits() {
        givenEnlisted(STOCK);

        assertThat(protocol.prepared(STOCK)).isEmpty();
        assertThat(protocol.state()).isEqualTo(TransactionState.ACTIVE);
    }

    @Test
    void lastVoteProposesCommit() {
        givenPreparing();

        assertThat(protocol.voted(STOCK, Vote.PREPARED)).isEmpty();
        assertThat(protocol.voted(BILLING, Vote.PREPARED)).containsExactly(new RecordCommit(BOTH, 1));
    }

    @Test
    void decisionOmitsAReadOnlyBranch() {
        givenPreparing();
        protocol.voted(STOCK, Vote.READ_ONLY);

        assertThat(protocol.voted(BILLING, Vote.PREPARED)).containsExactly(new RecordCommit(List.of(BILLING), 1));
    }

    @Test
    void readOnlyTransactionCommitsWithoutTheLog() {
        givenPreparing();
        protocol.voted(STOCK, Vote.READ_ONLY);

        assertEndsAs(protocol.voted(BILLING, Vote.READ_ONLY), committed());
    }

    @Test
    void firstVoteOfABranchIsFinal() {
        givenPreparing();
        protocol.voted(STOCK, Vote.PREPARED);

        assertThat(protocol.voted(STOCK, Vote.READ_ONLY)).isEmpty();
        assertThat(protocol.voted(BILLING, Vote.PREPARED)).containsExactly(new RecordCommit(BOTH, 1));
    }

    @Test
    void voteAgainstRollsBackTheOthersWithoutWaitingForTheirVotes() {
        givenPreparing();

        assertRollsBack(protocol.voted(STOCK, Vote.ROLLBACK), BILLING);
        assertThat(rollbackCause()).hasMessageContaining(STOCK.toString());
    }

    @Test
    void branchWhoseVoteIsLostRollsBackWithTheOthers() {
        givenPreparing();

        assertRollsBack(protocol.voteMissing(STOCK, failure), STOCK, BILLING);
        assertThat(rollbackCause()).hasCause(failure);
    }

    @Test
    void failedWorkRollsBackWithoutAVote() {
        givenEnlisted(STOCK);
        givenFailed(BILLING);

        assertRollsBack(protocol.commit(), STOCK, BILLING);
    }

    @Test
    void toleratedFailureExcludesOnlyItsBranchFromTheDecision() {
        givenFailuresAreTolerated();
        givenPrepared(STOCK);
        givenFailed(BILLING);

        assertThat(protocol.commit()).containsExactly(new RecordCommit(List.of(STOCK), 1));
    }

    @Test
    void toleratedFailureDoesNotWithdrawAVote() {
        givenFailuresAreTolerated();
        givenPrepared(STOCK, BILLING);
        protocol.failed(BILLING, failure);

        assertThat(protocol.commit()).containsExactly(new RecordCommit(BOTH, 1));
    }

    @Test
    void firstRollbackCauseSuppressesLaterOnes() {
        IOException later = new IOException("Connection refused");

        protocol.setRollbackOnly(failure);
        protocol.setRollbackOnly(failure);
        protocol.setRollbackOnly(later);

        assertThat(rollbackCause()).isSameAs(failure).hasSuppressedException(later);
    }

    @Test
    void deadlineEndsUnpreparedWorkAndPreventsTheCommit() {
        BranchId failed = new BranchId(ID, "3", "bonus");
        givenFailuresAreTolerated();
        givenPrepared(STOCK);
        givenEnlisted(BILLING);
        givenFailed(failed);

        assertThat(protocol.deadlinePassed(failure)).containsExactly(new EndOverdue(BILLING), new EndOverdue(failed));
        assertRollsBack(protocol.commit(), STOCK, BILLING, failed);
    }

    @Test
    void deadlineDuringTheVoteRollsBack() {
        givenPreparing();

        assertRollsBack(protocol.deadlinePassed(failure), STOCK, BILLING);
        assertThat(rollbackCause()).isSameAs(failure);
    }

    @Test
    void branchThatPreparesDuringTheRollbackIsRolledBackAgain() {
        givenPreparing();
        protocol.deadlinePassed(failure);

        assertThat(protocol.voted(STOCK, Vote.PREPARED)).containsExactly(new Rollback(STOCK, 1));
        assertThat(protocol.voted(BILLING, Vote.READ_ONLY)).isEmpty();
    }

    @Test
    void branchThatPreparesAfterTheRollbackIsRolledBackAgain() {
        givenEnlisted(STOCK);
        protocol.rollback();
        protocol.acknowledged(STOCK);

        assertThat(protocol.prepared(STOCK)).containsExactly(new Rollback(STOCK, 1));
    }

    @Test
    void transactionThatIsEndingAcceptsNoBranchAndNoSecondEnd() {
        givenDeciding();

        assertThatIllegalStateException().isThrownBy(() -> protocol.enlist(new BranchId(ID, "3", "bonus"), false));
        assertThatIllegalStateException().isThrownBy(protocol::enlistLocal);
        assertThatIllegalStateException().isThrownBy(protocol::commit);
        assertThatIllegalStateException().isThrownBy(protocol::rollback);
    }

    @Test
    void voteOfAnUnknownBranchIsRejected() {
        assertThatIllegalArgumentException().isThrownBy(() -> protocol.prepared(STOCK));
    }

    @Test
    void onlyOpenAndPreparedBranchesArePending() {
        BranchId failed = new BranchId(ID, "3", "bonus");
        givenEnlisted(STOCK);
        givenPrepared(BILLING);
        givenFailed(failed);

        assertThat(protocol.pendingBranches()).isEqualTo(2);
        assertThat(protocol.branches()).containsExactly(STOCK, BILLING, failed);
    }
}
