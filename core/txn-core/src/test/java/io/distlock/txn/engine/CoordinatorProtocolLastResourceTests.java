package io.distlock.txn.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.distlock.txn.Outcome;
import io.distlock.txn.engine.CoordinatorProtocol.Action.Announce;
import io.distlock.txn.engine.CoordinatorProtocol.Action.Collect;
import io.distlock.txn.engine.CoordinatorProtocol.Action.CommitLocal;
import io.distlock.txn.engine.CoordinatorProtocol.Action.EndOverdueLocal;
import io.distlock.txn.engine.CoordinatorProtocol.Action.Finish;
import io.distlock.txn.engine.CoordinatorProtocol.Action.Inquire;
import io.distlock.txn.engine.CoordinatorProtocol.Action.RecordAbort;
import io.distlock.txn.engine.CoordinatorProtocol.Action.RecordCommit;
import io.distlock.txn.engine.CoordinatorProtocol.Action.Rollback;
import io.distlock.txn.engine.CoordinatorProtocol.Action.RollbackLocal;
import io.distlock.txn.spi.CommitResult.Decided;
import io.distlock.txn.spi.CommitResult.Fenced;
import io.distlock.txn.spi.Decision;
import io.distlock.txn.spi.Resolution;
import io.distlock.txn.spi.Vote;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The logging last resource: a local transaction commits after all votes, atomically with the decision. */
class CoordinatorProtocolLastResourceTests extends CoordinatorProtocolFixture {

    @BeforeEach
    void enlistLocalTransaction() {
        protocol.enlistLocal();
    }

    @Test
    void secondLocalTransactionIsRejected() {
        assertThatIllegalStateException().isThrownBy(protocol::enlistLocal);
    }

    @Test
    void withdrawnLocalTransactionLeavesTheDecisionToTheLog() {
        givenPrepared(STOCK, BILLING);
        protocol.withdrawLocal();

        assertThat(protocol.commit()).containsExactly(new RecordCommit(BOTH, 1));
    }

    @Test
    void localTransactionCannotBeWithdrawnOnceTheCommitHasBegun() {
        givenDeciding();

        assertThatIllegalStateException().isThrownBy(protocol::withdrawLocal);
    }

    @Test
    void localCommitIsTheDecision() {
        givenPrepared(STOCK, BILLING);

        assertThat(protocol.commit()).containsExactly(new CommitLocal(BOTH));
        assertCommitsBoth(protocol.localCommitted());
        assertThat(protocol.acknowledged(STOCK)).isEmpty();
        assertThat(protocol.acknowledged(BILLING))
                .containsExactly(new Collect(Decision.COMMIT), new Finish(committed()));
    }

    @Test
    void localTransactionAloneNeedsNoDecision() {
        assertThat(protocol.commit()).containsExactly(new CommitLocal(List.of()));
        assertEndsAs(protocol.localCommitted(), committed());
    }

    @Test
    void voteAgainstRollsBackTheLocalTransaction() {
        givenPreparing();

        assertThat(protocol.voted(STOCK, Vote.ROLLBACK))
                .containsExactly(new RollbackLocal(), new Rollback(BILLING, 1), new Announce(rolledBack()));
    }

    @Test
    void deadlineEndsTheLocalWork() {
        assertThat(protocol.deadlinePassed(failure)).containsExactly(new EndOverdueLocal());
    }

    @Test
    void localRollbackRollsBackEveryBranch() {
        givenDeciding();

        assertRollsBack(protocol.localRolledBack(failure), STOCK, BILLING);
        assertThat(rollbackCause()).isSameAs(failure);
    }

    @Test
    void lostResponseWithoutADecisionStaysInDoubt() {
        protocol.commit();

        assertEndsAs(protocol.localUnanswered(failure), new Outcome.InDoubt(ID, failure));
    }

    @Test
    void lostResponseProposesAbortUntilTheLogResponds() {
        givenDeciding();

        assertThat(protocol.localUnanswered(failure)).containsExactly(new RecordAbort(1));
        assertThat(protocol.recordAbortUnanswered(failure)).containsExactly(new RecordAbort(2));
    }

    @Test
    void commitInTheLogProvesTheLocalCommit() {
        givenDeciding();
        protocol.localUnanswered(failure);

        assertCommitsBoth(protocol.recordAbortAnswered(new Resolution.Recorded(COMMIT)));
    }

    @Test
    void abortCountsOnlyAfterALosingProposalShowsThatTheCoordinatorIsNotFenced() {
        givenDeciding();
        protocol.localUnanswered(failure);

        assertThat(protocol.recordAbortAnswered(new Resolution.Recorded(ABORT)))
                .containsExactly(new RecordCommit(BOTH, 2));
        assertRollsBack(protocol.recordCommitAnswered(new Decided(ABORT)), STOCK, BILLING);
    }

    @Test
    void retiredCoordinatorInquiresBecauseRecoveryMayHaveDeletedItsCommit() {
        givenDeciding();
        protocol.localUnanswered(failure);

        assertThat(protocol.recordAbortAnswered(new Resolution.Retired())).containsExactly(new RecordCommit(BOTH, 2));
        assertThat(protocol.recordCommitAnswered(new Fenced())).containsExactly(new Inquire(BOTH, 3));
    }
}
