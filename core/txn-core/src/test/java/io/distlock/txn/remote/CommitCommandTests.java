package io.distlock.txn.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.BranchId;
import io.distlock.txn.HeuristicOutcome;
import io.distlock.txn.TransactionId;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.engine.SubordinateTransaction;
import io.distlock.txn.remote.BranchCommand.Kind;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.HeuristicException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How an instance responds to COMMIT. Only {@code COMMITTED} allows the initiator to delete its decision. */
class CommitCommandTests {

    private static final TransactionId ID = new TransactionId("00000000000000c0", "00000000000000c1", 1);
    private static final String DELIVERY = "1.7";

    /** What an initiator sends for a vote that reached it without a count. */
    private static final int UNCOUNTED = 0;

    private final FakeStores stores = new FakeStores();
    private final IncomingCalls incoming = new IncomingCalls(RemoteOptions.of("inventory"));
    private final BranchOrders instance = new BranchOrders(stores, incoming, () -> 0);
    private final Fingerprint both = Fingerprint.ofSum(Stores.of(stores).all());
    private final String inBoth = BranchNumber.withStores(DELIVERY, both);
    private final String inStock =
            BranchNumber.withStores(DELIVERY, Fingerprint.ofOne(new Store("stock@7", List.of("stock")).hash()));
    private final String storeCheck = BranchNumber.storeCheck("1", both);

    @Test
    void voterCommitsWithoutReadingAndRemembersItsWitnesses() {
        vote(DELIVERY, prepare("1.7.1", "stock"), prepare("1.7.2", "archive"));

        assertThat(commitFromRecovery(DELIVERY)).isEqualTo(BranchOutcome.COMMITTED);
        assertThat(stores.branches.values()).containsOnly(BranchStatus.COMMITTED);
        assertThat(stores.reads).isZero();

        stores.branches.clear();
        assertThat(commitFromRecovery(DELIVERY)).isEqualTo(BranchOutcome.COMMITTED);
    }

    @Test
    void absentBranchHasNoWitnessEvenInTheVoter() {
        vote(DELIVERY, prepare("1.7.1", "stock"));
        stores.branches.clear();

        assertThat(commit(DELIVERY, 1)).isEqualTo(BranchOutcome.UNCONFIRMED);
        assertThat(commit(DELIVERY, 1))
                .as("the retry, which asks the participant")
                .isEqualTo(BranchOutcome.UNCONFIRMED);
    }

    @ParameterizedTest
    @CsvSource({"COMMITTED, COMMITTED", "UNKNOWN, UNCONFIRMED", "ROLLED_BACK, UNCONFIRMED"})
    void voterAsksForAnUnlistedBranchAndKnowsTheCount(BranchStatus status, BranchOutcome response) {
        BranchId listed = prepare("1.7.1", "stock");
        BranchId unlisted = prepare("1.7.2", "archive");
        vote(DELIVERY, listed, unlisted);
        incoming.release(ID, List.of(listed, unlisted));
        stores.branches.put(unlisted, status);

        assertThat(commit(DELIVERY, UNCOUNTED)).isEqualTo(response);
    }

    @Test
    void commandWithoutACountDoesNotEraseAKnownOne() {
        prepare("1.7.1", "stock");

        assertThat(commit(DELIVERY, 2)).isEqualTo(BranchOutcome.UNCONFIRMED);
        assertThat(commit(DELIVERY, UNCOUNTED)).isEqualTo(BranchOutcome.UNCONFIRMED);
    }

    @Test
    void eachBranchNeedsItsOwnWitness() {
        stores.remembersEnded = true;
        prepare("1.7.1", "stock");

        assertThat(commit(DELIVERY, 2)).isEqualTo(BranchOutcome.UNCONFIRMED);
        assertThat(commit(DELIVERY, 2)).isEqualTo(BranchOutcome.UNCONFIRMED);

        prepare("1.7.2", "archive");
        assertThat(commit(DELIVERY, 2)).isEqualTo(BranchOutcome.COMMITTED);
    }

    @Test
    void witnessOfAnotherVoteDoesNotCount() {
        prepare("2.7.1", "stock");

        assertThat(commit("2.7", 1)).isEqualTo(BranchOutcome.COMMITTED);
        assertThat(commit(DELIVERY, 1)).isEqualTo(BranchOutcome.UNCONFIRMED);
    }

    /** The marks of recovery and of a vote without a count, and no mark. */
    @ParameterizedTest
    @ValueSource(strings = {"--_", "00_", "AAA"})
    void voteWithoutACountIsCommittedButNotAcknowledged(String mark) {
        BranchId branch = prepare("1.7.1", "stock");

        assertThat(send(DELIVERY, "A".repeat(19) + mark)).isEqualTo(BranchOutcome.UNCONFIRMED);
        assertThat(stores.branches).containsEntry(branch, BranchStatus.COMMITTED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--_", "00_", "AAA"})
    void voterNeedsNoCount(String mark) {
        vote(DELIVERY, prepare("1.7.1", "stock"), prepare("1.7.2", "archive"));

        assertThat(send(DELIVERY, "A".repeat(19) + mark)).isEqualTo(BranchOutcome.COMMITTED);
    }

    @Test
    void runningCallIsNotCommitted() {
        BranchId branch = prepare("1.7.1", "stock");
        incoming.begin(work(DELIVERY), "1", 0);

        assertThat(commit(DELIVERY, 1)).isEqualTo(BranchOutcome.UNFINISHED);
        assertThat(stores.branches).containsEntry(branch, BranchStatus.PREPARED);
    }

    @Test
    void failedCommitIsUnfinishedAndDoesNotStopTheOthers() {
        stores.failures.put(prepare("1.7.1", "stock"), new IllegalStateException("unavailable"));
        BranchId other = prepare("1.7.2", "stock");

        assertThat(commit(DELIVERY, 2)).isEqualTo(BranchOutcome.UNFINISHED);
        assertThat(stores.branches).containsEntry(other, BranchStatus.COMMITTED);
    }

    @Test
    void unreadableStoreIsNotTakenForAnEmptyOne() {
        prepare("1.7.1", "stock");
        stores.unavailable.add("archive");

        assertThat(commit(DELIVERY, 1)).isEqualTo(BranchOutcome.UNFINISHED);
    }

    @Test
    void replicaIsSkippedOnlyBesideAnotherStore() {
        stores.replicas.add("stock");
        prepare("1.7.1", "archive");

        assertThat(commit(inStock, 1)).isEqualTo(BranchOutcome.UNFINISHED);
        assertThat(commit(DELIVERY, 1)).isEqualTo(BranchOutcome.COMMITTED);
    }

    @Test
    void otherDeliveriesRollBackAndBranchesOfFurtherServicesStay() {
        BranchId own = prepare("1.7.1", "stock");
        BranchId further = prepare("1.7.2.5.1", "stock");
        BranchId duplicate = prepare("1.8.1", "stock");

        assertThat(commit(DELIVERY, 1)).isEqualTo(BranchOutcome.COMMITTED);
        assertThat(stores.branches)
                .containsEntry(own, BranchStatus.COMMITTED)
                .containsEntry(further, BranchStatus.PREPARED)
                .containsEntry(duplicate, BranchStatus.ROLLED_BACK);
    }

    @ParameterizedTest
    @CsvSource({
        "COMMITTED, COMMITTED, COMMITTED",
        "ROLLED_BACK, ROLLED_BACK, UNCONFIRMED",
        "MIXED, MIXED, UNCONFIRMED",
        "HAZARD, HAZARD, UNCONFIRMED"
    })
    void heuristicOutcomeIsAWitnessOnlyIfItIsACommit(
            HeuristicOutcome end, BranchOutcome first, BranchOutcome onceForgotten) {
        stores.failures.put(prepare("1.7.1", "stock"), new HeuristicException(end, "manual"));

        assertThat(commit(DELIVERY, 1)).isEqualTo(first);

        stores.branches.clear();
        assertThat(commit(DELIVERY, 1)).isEqualTo(onceForgotten);
    }

    @ParameterizedTest
    @CsvSource({"ROLLED_BACK, MIXED", "HAZARD, HAZARD"})
    void missingBranchMayHaveCommitted(HeuristicOutcome ofTheOther, BranchOutcome response) {
        stores.failures.put(prepare("1.7.1", "stock"), new HeuristicException(ofTheOther, "manual"));
        stores.failures.put(prepare("1.7.2", "archive"), FakeStores.missing());

        assertThat(commit(DELIVERY, 2)).isEqualTo(response);
    }

    @Test
    void anotherDeliveryDoesNotHideAForcedRollback() {
        BranchId forced = new BranchId(ID, "1.7.1", "stock");
        stores.forced.add(forced);
        stores.failures.put(forced, new HeuristicException(HeuristicOutcome.ROLLED_BACK, "manual"));
        prepare("1.7.2", "archive");
        prepare("1.8.1", "stock");

        assertThat(commit(DELIVERY, 2)).isEqualTo(BranchOutcome.MIXED);
    }

    @ParameterizedTest
    @CsvSource({
        "COMMITTED, COMMITTED, COMMITTED",
        "PREPARED, UNFINISHED, UNCONFIRMED",
        "ROLLED_BACK, ROLLED_BACK, UNCONFIRMED"
    })
    void rowOfAnUnknownParticipantIsAWitnessOnlyIfItHasCommitted(
            BranchStatus row, BranchOutcome first, BranchOutcome withoutTheRow) {
        stores.remembersEnded = true;
        stores.otherRows.put(new BranchId(ID, "1.7.1", "bonus"), row);

        assertThat(commit(DELIVERY, 1)).isEqualTo(first);

        stores.remembersEnded = false;
        stores.otherRows.clear();
        assertThat(commit(DELIVERY, 1)).isEqualTo(withoutTheRow);
    }

    @ParameterizedTest
    @CsvSource({"1.8.1", "1.7.2.1", "1.7.2.5.1"})
    void rowOfAnotherDeliveryOrServiceIsNoWitness(String number) {
        stores.otherRows.put(new BranchId(ID, number, "bonus"), BranchStatus.COMMITTED);

        assertThat(commit(DELIVERY, 1)).isEqualTo(BranchOutcome.UNCONFIRMED);
    }

    @Test
    void participantThatSharesTheStoreCommitsItsRow() {
        stores.otherRows.put(new BranchId(ID, "1.7.1", "stock"), BranchStatus.PREPARED);
        stores.branches.put(new BranchId(ID, "1.7.1", "stock"), BranchStatus.UNKNOWN);

        assertThat(commit(DELIVERY, 1)).isEqualTo(BranchOutcome.COMMITTED);
    }

    @ParameterizedTest
    @CsvSource({"7, false, UNCONFIRMED", "7, true, UNKNOWN", "8, false, ELSEWHERE", "8, true, ELSEWHERE"})
    void responseWithoutABranchSaysWhetherThisIsTheRightStore(
            String server, boolean keepsRows, BranchOutcome response) {
        stores.server = server;
        stores.remembersEnded = keepsRows;

        assertThat(commit(inStock, 1)).isEqualTo(response);
        assertThat(commit(inBoth, 1)).isEqualTo(response);
    }

    @Test
    void voterHasTheStoresOfItsSumUnlessOneIsAReplica() {
        vote(inBoth);
        stores.server = "8";

        assertThat(commit(inBoth, 1)).isEqualTo(BranchOutcome.UNCONFIRMED);

        stores.replicas.add("stock");
        assertThat(commit(inBoth, 1)).isEqualTo(BranchOutcome.ELSEWHERE);
    }

    @Test
    void voterWhoseDatabaseHasMovedLacksIt() {
        vote(inStock);
        stores.server = "8";

        assertThat(commit(inStock, 1)).isEqualTo(BranchOutcome.ELSEWHERE);
    }

    @Test
    void foundBranchOutweighsAnOutdatedIdentity() {
        prepare(inStock + ".1", "stock");
        stores.names.remove("archive");
        stores.server = "8";

        assertThat(commitFromRecovery(inStock)).isEqualTo(BranchOutcome.UNCONFIRMED);
        assertThat(commit(inStock, 1)).isEqualTo(BranchOutcome.COMMITTED);
    }

    @Test
    void missingBranchIsAcknowledgedOnlyOnceItCommits() {
        assertThat(commit(DELIVERY, 2)).isEqualTo(BranchOutcome.UNCONFIRMED);

        prepare("1.7.1", "stock");
        stores.failures.put(prepare("1.7.2", "archive"), FakeStores.missing());
        assertThat(commit(DELIVERY, 2)).isEqualTo(BranchOutcome.UNCONFIRMED);

        stores.failures.clear();
        assertThat(commit(DELIVERY, 2)).isEqualTo(BranchOutcome.COMMITTED);
    }

    @Test
    void sumNeedsAWitnessFromEachOfItsStoresOnAPrimary() {
        prepare(inBoth + ".1", "stock");
        prepare(inBoth + ".2", "archive");
        stores.replicas.add("archive");

        assertThat(commit(inBoth, 2)).isEqualTo(BranchOutcome.ELSEWHERE);

        stores.replicas.clear();
        assertThat(commit(inBoth, 2)).isEqualTo(BranchOutcome.COMMITTED);
    }

    @Test
    void acknowledgedStoreCheckIsNoWitnessForItsDelivery() {
        assertThat(commit(storeCheck, 1)).isEqualTo(BranchOutcome.COMMITTED);
        assertThat(commit(DELIVERY, 1)).isEqualTo(BranchOutcome.UNCONFIRMED);
    }

    @Test
    void storeCheckWaitsForAPreparedBranchOnlyWithoutACount() {
        BranchId branch = prepare("1.7.1", "stock");

        assertThat(commit(storeCheck, UNCOUNTED)).isEqualTo(BranchOutcome.UNFINISHED);
        assertThat(commitFromRecovery(storeCheck)).isEqualTo(BranchOutcome.UNFINISHED);
        assertThat(commit(storeCheck, 1)).isEqualTo(BranchOutcome.COMMITTED);
        assertThat(stores.branches).containsEntry(branch, BranchStatus.PREPARED);
    }

    @Test
    void storeCheckWaitsForTheRowOfAnUnknownParticipant() {
        stores.otherRows.put(new BranchId(ID, "1.7.1", "bonus"), BranchStatus.PREPARED);

        assertThat(commit(storeCheck, UNCOUNTED)).isEqualTo(BranchOutcome.UNFINISHED);
    }

    @Test
    void storeCheckRevealsAMissingStore() {
        stores.names.remove("archive");

        assertThat(commit(storeCheck, 1)).isEqualTo(BranchOutcome.ELSEWHERE);
    }

    private BranchId prepare(String number, String participant) {
        BranchId branch = new BranchId(ID, number, participant);
        stores.branches.put(branch, BranchStatus.PREPARED);
        return branch;
    }

    private void vote(String number, BranchId... branches) {
        incoming.end(work(number), 0, List.of(branches));
    }

    private SubordinateTransaction work(String number) {
        var work = new SubordinateTransaction(
                new BranchId(ID, DELIVERY, "http:inventory"),
                participant -> number,
                TransactionOptions.of("call"),
                stores,
                () -> 0);
        work.enlist("stock");
        return work;
    }

    private BranchOutcome commit(String number, int count) {
        return send(number, Optional.of(count));
    }

    private BranchOutcome commitFromRecovery(String number) {
        return send(number, Optional.empty());
    }

    private BranchOutcome send(String number, Optional<Integer> count) {
        return send(number, BranchCommand.markedWithCount("A".repeat(22), count));
    }

    private BranchOutcome send(String number, String nonce) {
        CompletableFuture<BranchOutcome> response = instance.carryOut(
                        new BranchCommand(Kind.COMMIT, ID, number, "inventory", Instant.EPOCH, nonce))
                .toCompletableFuture();
        assertThat(response).isCompleted();
        return response.join();
    }
}
