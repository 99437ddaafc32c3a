package io.distlock.txn.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.Heuristic;
import io.distlock.txn.HeuristicOutcome;
import io.distlock.txn.recovery.DecisionRecovery.Result;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.DecisionRecord;
import io.distlock.txn.spi.InDoubtBranch;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A COMMIT decision is finished only if every branch has a witness, or if it has expired as unconfirmed. */
class DecisionRecoveryTests extends RecoveryFixture {

    private final DecisionRecovery recovery = new DecisionRecovery(setup, KEEP_UNCONFIRMED, notifier);

    @Test
    void abortIsFinishedAtOnce() {
        decisions.abort(DecisionRecord.abort(transaction(1), "survivor", now));

        assertThat(recover(1)).isEqualTo(Result.FINISHED);
    }

    @Test
    void commitIsFinishedWhenEveryBranchHasCommitted() {
        givenCommit(stock(1), billing(1));

        assertThat(recover(1)).isEqualTo(Result.FINISHED);
        assertThat(calls.statusOf(stock(1))).isEqualTo(BranchStatus.COMMITTED);
        assertThat(calls.statusOf(billing(1))).isEqualTo(BranchStatus.COMMITTED);
    }

    @Test
    void decisionIsNotMarkedForExpiryWhileACommitFails() {
        DecisionRecord commit = givenCommit(stock(1), billing(1));
        calls.lose(stock(1));
        calls.unavailable.add("billing");

        assertThat(recover(1)).isEqualTo(Result.OPEN);
        assertThat(recorded(1)).isEqualTo(commit);
    }

    @Test
    void witnessOfAnEarlierPassCounts() {
        givenCommit(stock(1), billing(1));
        calls.unavailable.add("billing");
        recover(1);
        calls.unavailable.clear();

        assertThat(recover(1)).isEqualTo(Result.FINISHED);
    }

    @Test
    void absentBranchKeepsTheDecisionAsUnconfirmed() {
        givenCommit(stock(1), billing(1));
        calls.lose(billing(1));

        assertThat(recover(1)).isEqualTo(Result.OPEN);
        assertThat(recorded(1).heuristics()).containsExactly(Heuristic.unconfirmed(billing(1), now));
        assertThat(recover(1)).isEqualTo(Result.KEPT);
    }

    @Test
    void decisionWithAnUnknownParticipantIsLeftToAnotherProcess() {
        givenCommit(stock(1), billing(1));
        calls.participants.remove("billing");

        assertThat(recover(1)).isEqualTo(Result.OPEN);
        assertThat(report().foreignDecisions()).isEqualTo(1);
    }

    @Test
    void retentionCountsFromTheMarkAndNotFromTheDecision() {
        givenCommit(stock(1));
        calls.lose(stock(1));
        now = now.plus(KEEP_UNCONFIRMED);
        recover(1);
        now = now.plus(KEEP_UNCONFIRMED).minusMillis(1);

        assertThat(recover(1)).isEqualTo(Result.KEPT);
    }

    @Test
    void unconfirmedDecisionExpires() {
        givenRetentionHasElapsed();

        assertThat(recover(1)).isEqualTo(Result.FINISHED);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void anyPreparedBranchPostponesTheExpiry(int index) {
        givenRetentionHasElapsed();
        calls.add(new InDoubtBranch(recorded(1).branches().get(index), KEEP_UNCONFIRMED));

        assertThat(recover(1)).isEqualTo(Result.KEPT);
    }

    @Test
    void unavailableParticipantPostponesTheExpiry() {
        givenRetentionHasElapsed();
        calls.unavailable.add("billing");

        assertThat(recover(1)).isEqualTo(Result.KEPT);
    }

    @Test
    void unknownParticipantPostponesTheExpiry() {
        givenRetentionHasElapsed();
        calls.participants.remove("billing");

        assertThat(recover(1)).isEqualTo(Result.KEPT);
    }

    @Test
    void hazardNeverExpires() {
        givenRetentionHasElapsed();
        decisions.note(new Heuristic(billing(1), HeuristicOutcome.HAZARD, "Missing", Instant.EPOCH), recorded(1));

        assertThat(recover(1)).isEqualTo(Result.OPEN);
        assertThat(report().heuristics()).isEqualTo(1);
    }

    private void givenRetentionHasElapsed() {
        givenUnconfirmed(1);
        now = now.plus(KEEP_UNCONFIRMED);
    }

    private Result recover(long sequence) {
        return resultOf(recovery.recover(recorded(sequence), findings));
    }
}
