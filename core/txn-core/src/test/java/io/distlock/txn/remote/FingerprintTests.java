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
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class FingerprintTests {

    private static final TransactionId TRANSACTION = new TransactionId("00000000000000c0", "00000000000000c1", 1);

    private final Services services = new Services();
    private final AtomicLong nanos = new AtomicLong();

    @AfterEach
    void close() {
        services.close();
    }

    @Test
    void rollbackIsAcknowledgedOnlyByAnInstanceWithTheStoresOfTheDelivery() {
        BranchCalls former = services.calls(services.stock);
        BranchCalls extended = services.calls(services.stock, new FakeParticipant("added"));
        String delivery = BranchNumber.withStores(
                "1.7", Fingerprint.ofSum(Stores.of(extended).all()));

        assertThat(rollBack(former, delivery)).isEqualTo(BranchOutcome.UNFINISHED);
        assertThat(rollBack(extended, delivery)).isEqualTo(BranchOutcome.ROLLED_BACK);
        assertThat(rollBack(former, "1.7")).isEqualTo(BranchOutcome.ROLLED_BACK);
    }

    @Test
    void instanceWithAdditionalStoresRecognizesTheFingerprint() {
        Fingerprint fingerprint = sum("a", "b");

        assertThat(include(fingerprint, "b", "a")).isTrue();
        assertThat(include(fingerprint, "x", "a", "y", "b", "z")).isTrue();
        assertThat(include(fingerprint, "a")).isFalse();
        assertThat(include(fingerprint, "a", "c")).isFalse();
    }

    @Test
    void largeSetIsNotRecognizedBySubtraction() {
        String[] tenants = IntStream.range(0, 200).mapToObj(i -> "tenant" + i).toArray(String[]::new);

        assertThat(include(sum(tenants), tenants)).isTrue();
        for (int added = 0; added < 48; added++) {
            Fingerprint extended = sum(
                    Stream.concat(Stream.of(tenants), Stream.of("new" + added)).toArray(String[]::new));

            assertThat(include(extended, tenants)).as("with tenant %d", added).isFalse();
        }
    }

    @Test
    void sumOmitsAnyNumberOfReplicasAndIsRecognizedAfterTheirPromotion() {
        assertThat(include(sum("a"), "a", "b (replica)", "c (replica)", "d (replica)", "e (replica)"))
                .isTrue();
        assertThat(include(sum("a"), "a", "b")).isTrue();
        assertThat(include(sum("a"), "a (replica)", "b")).isFalse();
    }

    @Test
    void fingerprintIsTheSameInEveryRelease() {
        assertThat(sum("stock:dataSource@7/stock", "#1").digits()).isEqualTo("2670656");
    }

    @ParameterizedTest
    @CsvSource({
        "64.1234567, 1234567654321, .0.7654321, .0123456.7654321",
        "64.1234567.64.1234567, 1234567654321, .0.76543, .0123.45",
        "1.1234567.1.1234567.1.1234567, 1234567654321, '', ''"
    })
    void fingerprintLeavesRoomForTheLastBranchAtEveryLevel(String delivery, long hash, String ofSum, String ofOne) {
        assertThat(BranchNumber.withStores(delivery, Fingerprint.ofSum(hash))).isEqualTo(delivery + ofSum);
        assertThat(BranchNumber.withStores(delivery, Fingerprint.ofOne(hash))).isEqualTo(delivery + ofOne);
        assertThat(BranchNumber.withoutStores(delivery + ofOne)).isEqualTo(delivery);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.0471193", "1.0471193.2", "1.0471193.2.0800412", "1.0471193.2.0800412.1"})
    void leadingZeroOfADeliveryNamesNoStore(String number) {
        assertThat(BranchNumber.storesIn(number)).isEmpty();
        assertThat(String.join(".", new BranchId(TRANSACTION, number, "stock").levels()))
                .isEqualTo(number);
    }

    @Test
    void fingerprintDoesNotChangeTheOrderOfBranches() {
        BranchId downstream = new BranchId(TRANSACTION, "1.7.2.9.1", "payment");

        assertThat(new BranchId(TRANSACTION, "1.7.0.7654321.3", "stock").isAfter(downstream))
                .isTrue();
        assertThat(new BranchId(TRANSACTION, "1.7.0.7654321.1", "stock").isAfter(downstream))
                .isFalse();
        assertThat(new BranchId(TRANSACTION, "1.7.0123456.7654321.1", "stock").isAfter(downstream))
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
    void callWithoutMarksReceivesNamedStoresAndCounts() {
        RemoteBranches inventory =
                services.service("inventory", services.calls(services.stock, new FakeParticipant("outbox")), 21);
        CallContext call = new CallContext(
                services.begin().id(), "9", "inventory", services.clocks.wall, Duration.ofMinutes(1), "A".repeat(22));
        RemoteBranch branch = Services.join(inventory, call.write(Clocks.KEYS));
        List.of("stock", "outbox").forEach(branch.transaction()::enlist);

        assertThat(Services.await(branch.finish()))
                .containsPattern(";b=9[.]\\d{7}@inventory=R[+]9[.]\\d{7}[.]0[.]\\d{7}@inventory=P2;");
    }

    private BranchOutcome rollBack(BranchCalls instance, String branch) {
        BranchOrders orders = new BranchOrders(instance, new IncomingCalls(RemoteOptions.of("inventory")), nanos::get);
        return Services.await(orders.carryOut(
                new BranchCommand(Kind.ROLLBACK, TRANSACTION, branch, "inventory", Instant.EPOCH, "0".repeat(22))));
    }

    private static Stores stores(String... identities) {
        return new Stores(Stream.of(identities)
                .map(identity -> new Store(identity, List.of(identity)))
                .toList());
    }

    private static Fingerprint sum(String... identities) {
        return Fingerprint.ofSum(stores(identities).all());
    }

    private static boolean include(Fingerprint fingerprint, String... identities) {
        String number = BranchNumber.withStores("1.7", fingerprint);
        return !stores(identities).toVisit(number, false).lackStoreOf(number);
    }
}
