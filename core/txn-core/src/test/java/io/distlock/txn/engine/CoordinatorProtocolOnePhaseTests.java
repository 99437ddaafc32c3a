package io.distlock.txn.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.Outcome;
import io.distlock.txn.engine.CoordinatorProtocol.Action.CommitOnePhase;
import io.distlock.txn.engine.CoordinatorProtocol.Action.Inquire;
import io.distlock.txn.engine.CoordinatorProtocol.Action.Prepare;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.Vote;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A branch that is the only one with work to commit determines the outcome itself, without a vote or a decision. */
class CoordinatorProtocolOnePhaseTests extends CoordinatorProtocolFixture {

    @Test
    void onlyBranchCommitsInOnePhase() {
        protocol.enlist(STOCK, true);

        assertThat(protocol.commit()).containsExactly(new CommitOnePhase(STOCK));
        assertEndsAs(protocol.onlyBranchCommitted(), committed());
    }

    @Test
    void participantWithoutOnePhaseSupportPrepares() {
        protocol.enlist(STOCK, false);

        assertThat(protocol.commit()).containsExactly(new Prepare(STOCK));
    }

    @Test
    void secondOpenBranchRequiresTwoPhases() {
        protocol.enlist(STOCK, true);
        protocol.enlist(BILLING, true);

        assertThat(protocol.commit()).containsExactly(new Prepare(STOCK), new Prepare(BILLING));
    }

    @Test
    void preparedBranchRequiresTwoPhases() {
        protocol.enlist(STOCK, true);
        givenPrepared(BILLING);

        assertThat(protocol.commit()).containsExactly(new Prepare(STOCK));
    }

    @Test
    void localTransactionRequiresTwoPhases() {
        protocol.enlist(STOCK, true);
        protocol.enlistLocal();

        assertThat(protocol.commit()).containsExactly(new Prepare(STOCK));
    }

    @Test
    void rollbackOnlyTransactionDoesNotCommitItsOnlyBranch() {
        protocol.enlist(STOCK, true);
        protocol.setRollbackOnly(failure);

        assertRollsBack(protocol.commit(), STOCK);
    }

    @Test
    void rollbackOfTheBranchIsTheOutcome() {
        givenCommittingInOnePhase();

        assertEndsAs(protocol.onlyBranchRolledBack(failure), new Outcome.RolledBack(ID, Optional.of(failure)));
    }

    @Test
    void branchThatDoesNotRespondIsAskedUntilItKnowsItsOutcome() {
        givenEnlisted(BILLING);
        protocol.voted(BILLING, Vote.READ_ONLY);
        givenCommittingInOnePhase();

        assertThat(protocol.onlyBranchUnanswered(STOCK, failure)).containsExactly(new Inquire(List.of(STOCK), 1));
        assertThat(protocol.nothingFound()).containsExactly(new Inquire(List.of(STOCK), 2));
        assertThat(protocol.outcomeForgotten()).containsExactly(new Inquire(List.of(STOCK), 3));
        assertEndsAs(protocol.statusFound(STOCK, BranchStatus.COMMITTED), committed());
    }

    @Test
    void inquiryOmitsAFailedBranchBecauseItRollsBackUnderEitherOutcome() {
        givenFailuresAreTolerated();
        givenFailed(BILLING);
        givenCommittingInOnePhase();
        protocol.onlyBranchUnanswered(STOCK, failure);

        assertThat(protocol.nothingFound()).containsExactly(new Inquire(List.of(STOCK), 2));
    }
}
