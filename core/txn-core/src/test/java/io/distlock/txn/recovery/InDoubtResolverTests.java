package io.distlock.txn.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.CopiedLogException;
import io.distlock.txn.spi.Decision;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.spi.Owner;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A prepared branch commits if a COMMIT decision lists it, and rolls back only when the log rules that out. */
class InDoubtResolverTests extends RecoveryFixture {

    private static final Duration LOOK_AFTER = Duration.ofSeconds(3);
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int PAGE = 3;

    private final Set<TransactionId> openHere = new HashSet<>();
    private final Set<BranchId> overdue = new HashSet<>();
    private final MissingDecisions missing = new MissingDecisions();
    private final InDoubtResolver resolver = new InDoubtResolver(
            setup,
            new RecoveryOptions(Duration.ofSeconds(3), PATIENCE, LOOK_AFTER, 10, PAGE, Duration.ofDays(30)),
            openHere::contains,
            overdue::contains,
            notifier,
            missing);

    @Test
    void youngBranchIsLeftToItsLiveCoordinator() {
        givenCommit(stock(1));

        resolve();

        assertInDoubt(stock(1));
    }

    @Test
    void olderBranchCommitsOnlyIfTheDecisionListsIt() {
        givenCommit(stock(1));
        givenPrepared(stock(1), LOOK_AFTER);
        givenPrepared(billing(1), LOOK_AFTER);

        resolve();

        assertThat(calls.statusOf(stock(1))).isEqualTo(BranchStatus.COMMITTED);
        assertRolledBack(billing(1));
    }

    @Test
    void missingDecisionOfALiveCoordinatorDecidesNothing() {
        givenPrepared(stock(1), PATIENCE.minusMillis(1));

        resolve();

        assertInDoubt(stock(1));
        assertThat(decisions.read(transaction(1))).isEmpty();
    }

    @Test
    void branchThatHasWaitedTooLongRecordsAbort() {
        givenPrepared(stock(1), PATIENCE);

        resolve();

        assertRolledBack(stock(1));
        assertThat(recorded(1).decision()).isEqualTo(Decision.ABORT);
    }

    @Test
    void branchThatIsKnownToBeOverdueDoesNotWait() {
        givenPrepared(stock(1), Duration.ZERO);
        overdue.add(stock(1));

        resolve();

        assertRolledBack(stock(1));
    }

    @Test
    void storedDeadlineHasAGracePeriod() {
        Duration endOfGrace = LOOK_AFTER.negated();
        calls.add(new InDoubtBranch(stock(1), LOOK_AFTER, Optional.of(endOfGrace)));
        calls.add(new InDoubtBranch(stock(2), LOOK_AFTER, Optional.of(endOfGrace.minusMillis(1))));

        resolve();

        assertInDoubt(stock(1));
        assertRolledBack(stock(2));
    }

    @Test
    void branchOfAStoppedCoordinatorRollsBackUnlessCommitIsRecorded() {
        givenCommit(stock(1));
        givenPrepared(stock(2), Duration.ZERO);
        decisions.fence(owner.id());

        resolve();

        assertThat(calls.statusOf(stock(1))).isEqualTo(BranchStatus.COMMITTED);
        assertRolledBack(stock(2));
    }

    @Test
    void branchOfARetiredCoordinatorRollsBack() {
        givenPrepared(stock(1), Duration.ZERO);
        decisions.fence(owner.id());
        decisions.retire(owner.id());

        resolve();

        assertRolledBack(stock(1));
    }

    @Test
    void unconfirmedBranchThatAppearsLaterCommits() {
        givenUnconfirmed(1);
        givenPrepared(stock(1), PATIENCE);

        resolve();

        assertThat(calls.statusOf(stock(1))).isEqualTo(BranchStatus.COMMITTED);
    }

    @Test
    void coordinatorThatStartedDuringThePassIsNotMistakenForAStoppedOne() {
        givenPrepared(stock(1), Duration.ZERO);
        List<Owner> beforeItStarted = List.of();

        resultOf(resolver.resolve(owner.log(), beforeItStarted, findings));

        assertInDoubt(stock(1));
    }

    @Test
    void branchThatCommitsAfterTheListingIsNotRolledBack() {
        givenCommit(stock(1));
        decisions.fence(owner.id());
        calls.afterListing = () -> {
            resultOf(calls.commit(stock(1)));
            decisions.collect(List.of(transaction(1)));
        };

        resolve();

        assertThat(calls.rollbacks).isEmpty();
        assertThat(report().inDoubt()).isEmpty();
    }

    @Test
    void branchThatDisappearsAfterTheListingIsNoLongerInDoubt() {
        givenPrepared(stock(1), PATIENCE);
        calls.afterListing = () -> calls.lose(stock(1));

        resolve();

        assertThat(report().inDoubt()).isEmpty();
    }

    @Test
    void branchWhoseCommitFailsStaysInDoubt() {
        givenCommit(stock(1));
        decisions.fence(owner.id());
        calls.afterListing = () -> calls.unavailable.add("stock");

        resolve();

        assertInDoubt(stock(1));
    }

    @Test
    void transactionThatIsOpenInThisProcessIsLeftToItsCoordinator() {
        givenPrepared(stock(1), PATIENCE);
        openHere.add(transaction(1));

        resolve();

        assertInDoubt(stock(1));
    }

    @Test
    void branchOfAnotherLogIsNotDecidedInThisOne() {
        givenPrepared(ofAnotherLog(1), PATIENCE);

        resolve();

        assertInDoubt(ofAnotherLog(1));
    }

    @Test
    void branchStaysPreparedUnlessAbortIsRecorded() {
        givenPrepared(stock(1), PATIENCE);
        givenLogFails("abort");

        resultOf(pass());

        assertInDoubt(stock(1));
        assertThat(report().failure()).isPresent();
        assertThat(missing.find(transaction(1))).isEmpty();
    }

    @Test
    void copyOfTheLogDecidesNothingAndIsReportedForOlderBranches() {
        givenPrepared(stock(1), LOOK_AFTER);
        givenPrepared(stock(2), Duration.ZERO);
        decisions.fence(owner.id());
        logFailures.put("abort", new CopiedLogException("The transaction began in another copy"));

        resultOf(pass());

        assertInDoubt(stock(1), stock(2));
        assertThat(missing.find(transaction(1)).map(MissingDecision::ofAnotherCopy))
                .contains(true);
        assertThat(missing.find(transaction(2))).isEmpty();
    }

    @Test
    void unavailableParticipantDoesNotDelayOthers() {
        givenPrepared(billing(1), PATIENCE);
        calls.unavailable.add("stock");

        resultOf(pass());

        assertRolledBack(billing(1));
        assertThat(report().failure()).isPresent();
    }

    @Test
    void fullPageOfAnotherLogHidesNoBranch() {
        IntStream.rangeClosed(1, PAGE).forEach(sequence -> givenPrepared(ofAnotherLog(sequence), PATIENCE));
        givenPrepared(stock(1), PATIENCE);

        resolve();

        assertRolledBack(stock(1));
        assertThat(report().foreignBranches()).isEqualTo(PAGE);
    }

    @Test
    void passReadsTenPagesAndTheNextOneContinues() {
        int first = 0x100; // IDs of equal length sort by their sequence
        int last = first + 10 * PAGE;
        IntStream.range(first, last).forEach(sequence -> givenPrepared(stock(sequence), Duration.ZERO));
        givenPrepared(stock(last), PATIENCE);

        resolve();
        assertThat(report().inDoubt()).hasSize(10 * PAGE);
        assertThat(calls.statusOf(stock(last))).isEqualTo(BranchStatus.PREPARED);

        resolve();
        assertRolledBack(stock(last));
    }

    private void givenPrepared(BranchId branch, Duration age) {
        calls.add(new InDoubtBranch(branch, age));
    }

    private CompletionStage<Void> pass() {
        return resolver.resolve(owner.log(), decisions.owners(10), findings);
    }

    /** Runs a pass that must report no failure. */
    private void resolve() {
        resultOf(pass());
        assertThat(report().failure()).isEmpty();
    }

    private void assertInDoubt(BranchId... branches) {
        assertThat(branches).extracting(calls::statusOf).containsOnly(BranchStatus.PREPARED);
        assertThat(report().inDoubt()).extracting(InDoubtBranch::branch).containsExactly(branches);
    }

    private void assertRolledBack(BranchId branch) {
        assertThat(calls.statusOf(branch)).isEqualTo(BranchStatus.ROLLED_BACK);
        assertThat(report().inDoubt()).extracting(InDoubtBranch::branch).doesNotContain(branch);
    }

    private static BranchId ofAnotherLog(long sequence) {
        return new BranchId(new TransactionId("f".repeat(16), "e".repeat(16), sequence), "1", "stock");
    }
}
