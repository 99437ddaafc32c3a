package io.distlock.txn.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.Heuristic;
import io.distlock.txn.HeuristicOutcome;
import io.distlock.txn.Outcome;
import io.distlock.txn.engine.CoordinatorProtocol.Action.Collect;
import io.distlock.txn.engine.CoordinatorProtocol.Action.Finish;
import io.distlock.txn.engine.CoordinatorProtocol.Action.Note;
import io.distlock.txn.engine.CoordinatorProtocol.Action.Rollback;
import io.distlock.txn.spi.Decision;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A branch that completes against its command is recorded in the log, and makes the outcome mixed. */
class CoordinatorProtocolHeuristicTests extends CoordinatorProtocolFixture {

    @Test
    void heuristicCommitAcknowledgesACommit() {
        givenCommitting();
        protocol.acknowledged(BILLING);

        assertThat(protocol.endedOnItsOwn(ofStock(HeuristicOutcome.COMMITTED)))
                .containsExactly(new Collect(Decision.COMMIT), new Finish(committed()));
    }

    @Test
    void heuristicRollbackAcknowledgesARollback() {
        givenRollingBack();
        protocol.acknowledged(BILLING);

        assertThat(protocol.endedOnItsOwn(ofStock(HeuristicOutcome.ROLLED_BACK)))
                .containsExactly(new Finish(rolledBack()));
    }

    @ParameterizedTest
    @EnumSource(names = {"ROLLED_BACK", "MIXED", "HAZARD"})
    void deviationFromACommitIsRecordedAndKeepsTheDecision(HeuristicOutcome outcome) {
        Heuristic heuristic = ofStock(outcome);
        givenCommitting();

        assertThat(protocol.endedOnItsOwn(heuristic)).containsExactly(new Note(heuristic, Decision.COMMIT, BOTH));
        assertThat(protocol.acknowledged(BILLING)).isEmpty();
        assertThat(protocol.noted(STOCK)).containsExactly(new Finish(new Outcome.Mixed(ID, true, List.of(heuristic))));
    }

    @ParameterizedTest
    @EnumSource(names = {"COMMITTED", "MIXED", "HAZARD"})
    void deviationFromARollbackIsRecordedWithAbort(HeuristicOutcome outcome) {
        Heuristic heuristic = ofStock(outcome);
        givenRollingBack();
        protocol.acknowledged(BILLING);

        assertThat(protocol.endedOnItsOwn(heuristic)).containsExactly(new Note(heuristic, Decision.ABORT, List.of()));
        assertThat(protocol.noted(STOCK)).containsExactly(new Finish(new Outcome.Mixed(ID, false, List.of(heuristic))));
    }

    @Test
    void commitOfAFailedBranchIsRecordedWithAbortIfNoBranchIsPrepared() {
        Heuristic heuristic = ofStock(HeuristicOutcome.COMMITTED);
        givenFailuresAreTolerated();
        givenFailed(STOCK);
        protocol.commit();

        assertThat(protocol.endedOnItsOwn(heuristic)).containsExactly(new Note(heuristic, Decision.ABORT, List.of()));
    }

    @Test
    void heuristicAfterAnAcknowledgementIsIgnored() {
        givenCommitting();
        protocol.acknowledged(STOCK);

        assertThat(protocol.endedOnItsOwn(ofStock(HeuristicOutcome.HAZARD))).isEmpty();
    }

    @Test
    void noteThatWasNotRequestedCompletesNoBranch() {
        givenCommitting();
        protocol.acknowledged(BILLING);

        assertThat(protocol.noted(STOCK)).isEmpty();
    }

    @Test
    void heuristicCommitInOnePhaseIsACommit() {
        givenCommittingInOnePhase();

        assertEndsAs(protocol.endedOnItsOwn(ofStock(HeuristicOutcome.COMMITTED)), committed());
    }

    @Test
    void heuristicRollbackInOnePhaseIsARollback() {
        givenCommittingInOnePhase();

        assertEndsAs(protocol.endedOnItsOwn(ofStock(HeuristicOutcome.ROLLED_BACK)), rolledBack());
    }

    @Test
    void hazardInOnePhaseIsRecorded() {
        Heuristic heuristic = ofStock(HeuristicOutcome.HAZARD);
        givenCommittingInOnePhase();

        assertThat(protocol.endedOnItsOwn(heuristic)).containsExactly(new Note(heuristic, Decision.ABORT, List.of()));
        assertThat(protocol.noted(STOCK)).containsExactly(new Finish(new Outcome.Mixed(ID, false, List.of(heuristic))));
    }

    @Test
    void hazardInOnePhaseRollsBackAFailedBranch() {
        Heuristic heuristic = ofStock(HeuristicOutcome.HAZARD);
        givenFailuresAreTolerated();
        givenFailed(BILLING);
        givenCommittingInOnePhase();

        assertThat(protocol.endedOnItsOwn(heuristic)).contains(new Rollback(BILLING, 1));
        assertThat(protocol.noted(STOCK)).isEmpty();
        assertThat(protocol.acknowledged(BILLING))
                .containsExactly(new Finish(new Outcome.Mixed(ID, false, List.of(heuristic))));
    }

    private static Heuristic ofStock(HeuristicOutcome outcome) {
        return new Heuristic(STOCK, outcome, "Completed manually", Instant.EPOCH);
    }
}
