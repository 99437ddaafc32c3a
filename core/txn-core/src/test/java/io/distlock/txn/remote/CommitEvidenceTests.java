package io.distlock.txn.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.BranchId;
import io.distlock.txn.Outcome;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionId;
import io.distlock.txn.engine.BranchCalls;
import io.distlock.txn.engine.FakeParticipant;
import io.distlock.txn.remote.BranchCommand.Kind;
import io.distlock.txn.spi.DecisionRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class CommitEvidenceTests {

    private static final TransactionId TRANSACTION = new TransactionId("00000000000000c0", "00000000000000c1", 1);

    private final Services services = new Services();
    private final AtomicLong nanos = new AtomicLong();
    private final CommitEvidence evidence = new CommitEvidence(services.calls(services.stock), nanos::get);

    @AfterEach
    void close() {
        services.close();
    }

    @Test
    void branchThatWasFoundProvesASingleStoreDelivery() {
        assertThat(evidence.outcome(commit("1.7"), true, Map.of())).isEqualTo(BranchOutcome.COMMITTED);
    }

    @Test
    void absenceIsAcknowledgedOnlyAfterOtherInstancesHadTimeToRecover() {
        assertThat(evidence.outcome(commit("1.7"), false, Map.of())).isEqualTo(BranchOutcome.UNFINISHED);

        nanos.addAndGet(CommitEvidence.RECOVERY_WAIT.toNanos());

        assertThat(evidence.outcome(commit("1.7"), false, Map.of())).isEqualTo(BranchOutcome.COMMITTED);
        assertThat(evidence.outcome(commit("2.7"), false, Map.of())).isEqualTo(BranchOutcome.UNFINISHED);
    }

    @Test
    void deliveryWithAnUnseenStoreIsNeverAcknowledgedAndBecomesAHazard() {
        BranchCommand commit =
                commit(BranchNumber.withStores("1.7", stores("#1", "ledger").fingerprint()));
        assertThat(evidence.outcome(commit, true, Map.of())).isEqualTo(BranchOutcome.UNFINISHED);

        nanos.addAndGet(CommitEvidence.RECOVERY_WAIT.toNanos());
        assertThat(evidence.outcome(commit, true, Map.of())).isEqualTo(BranchOutcome.UNFINISHED);

        nanos.addAndGet(CommitEvidence.HAZARD_AFTER.toNanos());
        assertThat(evidence.outcome(commit, true, Map.of())).isEqualTo(BranchOutcome.HAZARD);
    }

    @Test
    void rollbackIsAcknowledgedOnlyByAnInstanceWithTheStoresOfTheDelivery() {
        BranchCalls former = services.calls(services.stock);
        BranchCalls extended = services.calls(services.stock, new FakeParticipant("added"));
        String delivery = BranchNumber.withStores("1.7", Stores.of(extended).fingerprint());

        assertThat(rollBack(former, delivery)).isEqualTo(BranchOutcome.UNFINISHED);
        assertThat(rollBack(extended, delivery)).isEqualTo(BranchOutcome.ROLLED_BACK);
        assertThat(rollBack(former, "1.7")).isEqualTo(BranchOutcome.ROLLED_BACK);
    }

    @Test
    void instanceWithAdditionalStoresRecognizesTheFingerprint() {
        String fingerprint = stores("a", "b").fingerprint();

        assertThat(stores("b", "a").include(fingerprint)).isTrue();
        assertThat(stores("x", "a", "y", "b", "z").include(fingerprint)).isTrue();
        assertThat(stores("a").include(fingerprint)).isFalse();
        assertThat(stores("a", "c").include(fingerprint)).isFalse();
    }

    @Test
    void fingerprintIsTheSameInEveryRelease() {
        assertThat(stores("stock:dataSource@7/stock", "#1").fingerprint()).isEqualTo("2670656");
    }

    @Test
    void fingerprintLeavesRoomForTheLastBranchAtEveryLevel() {
        assertThat(BranchNumber.withStores("64.1234567", "7654321")).isEqualTo("64.1234567.0.7654321");
        assertThat(BranchNumber.withStores("64.1234567.64.1234567", "7654321"))
                .isEqualTo("64.1234567.64.1234567.0.76543");
        assertThat(BranchNumber.withStores("1.1234567.1.1234567.1.1234567", "7654321"))
                .isEqualTo("1.1234567.1.1234567.1.1234567");
    }

    @Test
    void fingerprintDoesNotChangeTheOrderOfBranches() {
        BranchId downstream = new BranchId(TRANSACTION, "1.7.2.9.1", "payment");

        assertThat(new BranchId(TRANSACTION, "1.7.0.7654321.3", "stock").isAfter(downstream))
                .isTrue();
        assertThat(new BranchId(TRANSACTION, "1.7.0.7654321.1", "stock").isAfter(downstream))
                .isFalse();
    }

    @Test
    void callToAnInstanceWithSeveralStoresStillCostsOneCommand() {
        FakeParticipant added = new FakeParticipant("added");
        RemoteBranches inventory =
                services.service("inventory", services.calls(services.stock, added, services.remote("payment")), 21);
        services.addresses.put("inventory", inventory);
        Transaction transaction = services.begin();

        services.call(transaction, "inventory", inventory, work -> {
            work.enlist("stock");
            services.call(work, "payment", services.payment, payment -> payment.enlist("ledger"));
            work.enlist("added");
        });

        assertThat(transaction.commit()).isInstanceOf(Outcome.Committed.class);
        assertThat(services.sent)
                .satisfiesExactlyInAnyOrder(
                        path -> assertThat(path).matches(".*/1\\.\\d{7}\\.0\\.\\d{7}/commit"),
                        path -> assertThat(path).matches(".*/1\\.\\d{7}\\.2\\.\\d{7}/commit"));
        assertThat(List.of(services.stock, added, services.ledger))
                .allSatisfy(participant -> assertThat(participant.inDoubt(10)).isEmpty());
    }

    @Test
    void extraVoteOfAFingerprintDoesNotLowerTheLimitOfCalls() {
        RemoteBranches inventory =
                services.service("inventory", services.calls(services.stock, new FakeParticipant("outbox")), 21);
        services.addresses.put("inventory", inventory);
        Transaction transaction = services.begin();

        for (int i = 0; i < DecisionRecord.BRANCHES_MAX; i++) {
            services.call(transaction, "inventory", inventory, Services::reserve);
        }

        assertThat(transaction.commit()).isInstanceOf(Outcome.Committed.class);
        assertThat(services.sent).allMatch(path -> path.contains(".0."));
    }

    @Test
    void callerOfAnEarlierReleaseReceivesFingerprintsOnlyForItsFirstCalls() {
        String nonce = "A".repeat(22);

        assertThat(call("7", nonce).hasRoomForStores()).isTrue();
        assertThat(call("9", nonce).hasRoomForStores()).isFalse();
        assertThat(call("9", CallContext.markedAsCountingPrepared(nonce)).hasRoomForStores())
                .isTrue();
    }

    private BranchOutcome rollBack(BranchCalls instance, String branch) {
        BranchOrders orders = new BranchOrders(instance, new IncomingCalls(RemoteOptions.of("inventory")), nanos::get);
        return Services.await(orders.carryOut(
                new BranchCommand(Kind.ROLLBACK, TRANSACTION, branch, "inventory", Instant.EPOCH, "0".repeat(22))));
    }

    private static CallContext call(String branch, String nonce) {
        return new CallContext(TRANSACTION, branch, "inventory", Instant.EPOCH, Duration.ofSeconds(1), nonce);
    }

    private static Stores stores(String... identities) {
        return new Stores(List.of(identities));
    }

    private static BranchCommand commit(String branch) {
        return new BranchCommand(Kind.COMMIT, TRANSACTION, branch, "inventory", Instant.EPOCH, "0".repeat(22));
    }
}
