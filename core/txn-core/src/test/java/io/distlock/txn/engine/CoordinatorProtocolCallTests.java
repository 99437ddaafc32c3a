package io.distlock.txn.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.BranchId;
import io.distlock.txn.engine.CoordinatorProtocol.Action;
import io.distlock.txn.engine.CoordinatorProtocol.Action.Announce;
import io.distlock.txn.engine.CoordinatorProtocol.Action.Finish;
import io.distlock.txn.engine.CoordinatorProtocol.Action.RecordCommit;
import io.distlock.txn.engine.CoordinatorProtocol.Action.Rollback;
import io.distlock.txn.engine.CoordinatorProtocol.Action.RollbackLater;
import io.distlock.txn.engine.CoordinatorProtocol.Action.Settle;
import io.distlock.txn.spi.DecisionRecord;
import io.distlock.txn.spi.Vote;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Calls to other services: the branches in a response replace the branch of the call. */
class CoordinatorProtocolCallTests extends CoordinatorProtocolFixture {

    private static final String SHIPPING = "http:shipping";
    private static final String PAYMENTS = "http:payments";
    private static final BranchId CALL = new BranchId(ID, "3", SHIPPING);
    private static final BranchId OPENED = new BranchId(ID, "3.1", SHIPPING);
    private static final BranchId UNREACHABLE = new BranchId(ID, "3.2.1", "http:unknown");

    @Test
    void decisionListsThePreparedBranchInsteadOfTheCall() {
        protocol.enlistCall(CALL);

        assertThat(respond(OPENED, Vote.PREPARED)).isEmpty();
        assertThat(protocol.commit()).containsExactly(new RecordCommit(List.of(OPENED), 1));
    }

    @Test
    void failureOfAnOptionalCallDoesNotMarkTheTransactionForRollback() {
        givenPrepared(STOCK);
        protocol.enlistCall(CALL);
        protocol.makeOptional(CALL);

        protocol.failed(CALL, failure);

        assertThat(protocol.rollbackCause()).isEmpty();
    }

    @Test
    void responseCanBeTheLastVote() {
        protocol.enlistCall(CALL);
        protocol.commit();

        assertThat(respond(OPENED, Vote.PREPARED)).containsExactly(new RecordCommit(List.of(OPENED), 1));
    }

    @Test
    void duplicateResponseDoesNotWithdrawAVote() {
        protocol.enlistCall(CALL);
        respond(OPENED, Vote.PREPARED);

        assertThat(respond(OPENED, Vote.PREPARED)).isEmpty();
        assertThat(protocol.commit()).containsExactly(new RecordCommit(List.of(OPENED), 1));
    }

    @Test
    void voteAgainstInAResponseRollsBack() {
        givenPrepared(STOCK);
        protocol.enlistCall(CALL);
        respond(OPENED, Vote.ROLLBACK);

        assertRollsBack(protocol.commit(), STOCK);
    }

    @Test
    void preparedBranchThatNoCommandCanReachPreventsTheCommit() {
        givenPrepared(STOCK);
        protocol.enlistCall(CALL);
        respond(UNREACHABLE, Vote.PREPARED);

        assertRollsBack(protocol.commit(), STOCK);
    }

    @Test
    void readOnlyBranchNeedNotBeReachable() {
        protocol.enlistCall(CALL);
        respond(UNREACHABLE, Vote.READ_ONLY);

        assertEndsAs(protocol.commit(), committed());
    }

    @Test
    void workOfAFailedCallRollsBackAlthoughItsVoteArrives() {
        givenFailuresAreTolerated();
        protocol.enlistCall(CALL);
        protocol.failed(CALL, failure);

        assertThat(respond(OPENED, Vote.PREPARED)).isEmpty();
        assertThat(protocol.commit())
                .containsExactly(new Rollback(CALL, 1), new Rollback(OPENED, 1), new Announce(committed()));
    }

    @Test
    void branchInALateResponseRollsBackWithoutBeingAwaited() {
        protocol.enlistCall(CALL);
        protocol.rollback();

        assertThat(respond(OPENED, Vote.PREPARED)).containsExactly(new Rollback(OPENED, 1));
        assertThat(protocol.acknowledged(CALL)).containsExactly(new Finish(rolledBack()));
        assertThat(protocol.unacknowledged(OPENED, failure)).containsExactly(new RollbackLater(OPENED));
    }

    @Test
    void lateResponseCannotVetoAProposedCommit() {
        givenFailuresAreTolerated();
        protocol.enlistCall(CALL);
        protocol.failed(CALL, failure);
        givenDeciding();

        assertThat(respond(OPENED, Vote.ROLLBACK)).isEmpty();
        assertThat(respond(UNREACHABLE, Vote.PREPARED)).isEmpty();
        assertThat(protocol.rollbackCause()).isEmpty();
    }

    @Test
    void callerDoesNotWaitForTheRollbackOfAnUnansweredCall() {
        protocol.enlistCall(CALL);
        protocol.failed(CALL, failure);

        assertThat(protocol.isUnansweredCall(CALL)).isTrue();
        assertThat(protocol.commit())
                .containsExactly(new Rollback(CALL, 1), new Announce(rolledBack()), new Settle(rolledBack()));
    }

    @Test
    void callerWaitsForTheRollbackOfADiscardedResponse() {
        protocol.enlistCall(CALL);
        protocol.discarded(CALL, failure);

        assertThat(protocol.isUnansweredCall(CALL)).isFalse();
        assertRollsBack(protocol.commit(), CALL);
    }

    @Test
    void readOnlyCallIsForgotten() {
        protocol.enlistCall(CALL);

        assertThat(protocol.endReadOnlyCall(CALL)).isTrue();
        assertThat(protocol.branches()).isEmpty();
    }

    @Test
    void failedCallIsNotForgotten() {
        protocol.enlistCall(CALL);
        protocol.failed(CALL, failure);

        assertThat(protocol.endReadOnlyCall(CALL)).isFalse();
    }

    @Test
    void callIsNotForgottenOnceTheVoteHasBegun() {
        protocol.enlistCall(CALL);
        protocol.commit();

        assertThat(protocol.endReadOnlyCall(CALL)).isFalse();
    }

    @Test
    void fullDecisionOmitsAStoreCheckButNoWork() {
        List<BranchId> work = IntStream.rangeClosed(1, DecisionRecord.BRANCHES_MAX)
                .mapToObj(number -> new BranchId(ID, "3." + number, SHIPPING))
                .toList();
        work.forEach(this::givenPrepared);
        givenPrepared(new BranchId(ID, "3.0.7", SHIPPING));

        assertThat(protocol.commit()).containsExactly(new RecordCommit(work, 1));
    }

    @Test
    void callIsTheFirstToReachAServiceThatNoResponseHasListed() {
        givenEnlisted(STOCK);
        protocol.enlistCall(CALL);
        respond(OPENED, Vote.PREPARED);

        assertThat(nextCallIsFirstToReach(PAYMENTS)).isTrue();
    }

    @Test
    void serviceThatAResponseListsHasBeenReached() {
        protocol.enlistCall(CALL);
        respond(new BranchId(ID, "3.2.1", PAYMENTS), Vote.PREPARED);

        assertThat(nextCallIsFirstToReach(PAYMENTS)).isFalse();
    }

    @Test
    void callWithoutAResponseMayHaveReachedAnyService() {
        protocol.enlistCall(CALL);

        assertThat(nextCallIsFirstToReach(PAYMENTS)).isFalse();
    }

    @Test
    void serviceOfAForgottenCallHasBeenReached() {
        protocol.enlistCall(CALL);
        protocol.endReadOnlyCall(CALL);

        assertThat(nextCallIsFirstToReach(SHIPPING)).isFalse();
    }

    private List<Action> respond(BranchId branch, Vote vote) {
        return protocol.answered(CALL, List.of(new VotedBranch(branch, vote)), Set.of(SHIPPING, PAYMENTS));
    }

    private boolean nextCallIsFirstToReach(String service) {
        BranchId next = new BranchId(ID, "4", service);
        protocol.enlistCall(next);
        return protocol.isFirstToReach(next, name -> name.startsWith(ParticipantNames.SERVICE_PREFIX));
    }
}
