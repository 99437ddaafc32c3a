package io.distlock.txn.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.TransactionId;
import io.distlock.txn.recovery.OwnerRecovery.Remaining;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.DecisionRecord;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Recovery fences a stopped coordinator before it reads its decisions, and deletes only those that are finished. */
class OwnerRecoveryTests extends RecoveryFixture {

    private final OwnerRecovery recovery =
            new OwnerRecovery(setup, new DecisionRecovery(setup, KEEP_UNCONFIRMED, notifier));

    @Test
    void ownerIsRetiredWhenItsDecisionsAreFinished() {
        givenCommit(stock(1));

        assertThat(finish()).isEqualTo(new Remaining(0, 0));
        assertThat(calls.statusOf(stock(1))).isEqualTo(BranchStatus.COMMITTED);
        assertThat(decisions.owners(10)).isEmpty();
    }

    @Test
    void nothingIsDeletedUnlessTheOwnerIsFenced() {
        DecisionRecord abort = givenAbort(1);
        givenLogFails("fence");

        assertThat(recovery.finish(owner.id(), findings)).isCompletedExceptionally();
        assertThat(recorded(1)).isEqualTo(abort);
    }

    @Test
    void keptAndOpenDecisionsStayInTheLog() {
        givenCommit(stock(1));
        givenUnconfirmed(2);
        givenCommit(billing(3));
        calls.unavailable.add("billing");

        assertThat(finish()).isEqualTo(new Remaining(1, 1));
        assertThat(transactionsInLog()).containsExactly(transaction(2), transaction(3));
    }

    @Test
    void decisionWhoseRecoveryFailsStaysAndDoesNotDelayOthers() {
        givenCommit(stock(1));
        givenCommit(stock(2));
        calls.lose(stock(1));
        givenLogFails("note");

        assertThat(finish()).isEqualTo(new Remaining(0, 1));
        assertThat(transactionsInLog()).containsExactly(transaction(1));
        assertThat(report().failure()).isPresent();
    }

    @Test
    void expiredDecisionIsDeleted() {
        givenUnconfirmed(1);
        now = now.plus(KEEP_UNCONFIRMED);

        assertThat(finish()).isEqualTo(new Remaining(0, 0));
        assertThat(transactionsInLog()).isEmpty();
    }

    @Test
    void fullPageOfKeptDecisionsHidesNoLaterOne() {
        int kept = OwnerRecovery.PAGE + 1;
        IntStream.rangeClosed(1, kept).forEach(this::givenUnconfirmed);
        givenCommit(stock(kept + 1), billing(kept + 1));
        calls.unavailable.add("billing");

        assertThat(finish()).isEqualTo(new Remaining(kept, 1));
        assertThat(calls.statusOf(stock(kept + 1))).isEqualTo(BranchStatus.COMMITTED);
    }

    @Test
    void sweepKeepsTheAbortOfATransactionThatCouldStillProposeCommit() {
        givenAbort(1);
        givenAbort(2);

        resultOf(recovery.sweep(owner.id(), transaction(1)::equals, findings));

        assertThat(transactionsInLog()).containsExactly(transaction(2));
        assertThat(decisions.isAlive(owner.id())).isTrue();
    }

    private DecisionRecord givenAbort(long sequence) {
        decisions.abort(DecisionRecord.abort(transaction(sequence), "survivor", now));
        return recorded(sequence);
    }

    private Remaining finish() {
        return resultOf(recovery.finish(owner.id(), findings));
    }

    private List<TransactionId> transactionsInLog() {
        return decisions.decisions(owner.id(), Optional.empty(), 10).records().stream()
                .map(DecisionRecord::transaction)
                .toList();
    }
}
