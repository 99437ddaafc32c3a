package io.distlock.txn.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.TestTimeout;
import io.distlock.txn.BranchId;
import io.distlock.txn.Outcome;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionId;
import io.distlock.txn.engine.BranchCalls;
import io.distlock.txn.engine.FakeParticipant;
import io.distlock.txn.engine.ParticipantCalls;
import io.distlock.txn.engine.StoreCheck;
import io.distlock.txn.engine.VotedBranch;
import io.distlock.txn.remote.BranchCommand.Kind;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.DecisionRecord;
import io.distlock.txn.spi.Vote;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Third-level calls to payment, whose instance has two stores. */
class StoreCheckTests {

    private static final TransactionId TRANSACTION = new TransactionId("00000000000000c0", "00000000000000c1", 1);
    private static final String CALL = "1.1111111.1.2222222.1";
    private static final String DELIVERY = CALL + ".3333333";
    private static final String NONCE = "A".repeat(22);

    private final Services services = new Services();
    private final AtomicLong nanos = new AtomicLong();
    private final FakeParticipant added = new FakeParticipant("added");
    // Not the shared threads, which the initiator's commands can all occupy.
    private final ExecutorService threads = Executors.newFixedThreadPool(2);
    private final ParticipantCalls both =
            new ParticipantCalls(List.of(services.ledger, added), threads, services.timer, TestTimeout.LIMIT);
    private final String check =
            BranchNumber.storeCheck(CALL, Fingerprint.ofSum(Stores.of(both).all()));
    private final RemoteBranches payment = services.service("payment", both, 21);
    private final RemoteBranches inventory = services.service(
            "inventory", services.calls(services.stock, services.remote("inventory"), services.remote("payment")), 22);

    StoreCheckTests() {
        services.addresses.put("payment", payment);
        services.addresses.put("inventory", inventory);
    }

    @AfterEach
    void close() {
        services.close();
        threads.shutdownNow();
    }

    @Test
    void thirdLevelCallCommitsWithItsDeliveryAndACheck() {
        Transaction transaction = services.begin();

        atSecondLevel(transaction, work -> pay(work, 1));

        commit(transaction);
        assertThat(commands())
                .satisfiesExactlyInAnyOrder(
                        number -> assertThat(number).matches("1.\\d{7}.1.\\d{7}.1.\\d{7}"),
                        number -> assertThat(number).matches("1.\\d{7}.1.\\d{7}.1.0.\\d{7}"));
        assertThat(added.branches.values()).containsExactly(BranchStatus.COMMITTED);
    }

    @Test
    void thirdLevelCallRollsBack() {
        Transaction transaction = services.begin();

        atSecondLevel(transaction, work -> pay(work, 1));

        assertThat(transaction.rollback()).isInstanceOf(Outcome.RolledBack.class);
        assertThat(added.branches.values()).containsExactly(BranchStatus.ROLLED_BACK);
    }

    @Test
    void instanceWithOneStoreAndReadOnlyCallAddNoCheck() {
        Transaction transaction = services.begin();

        atSecondLevel(transaction, work -> {
            services.call(work, "inventory", inventory, Services::reserve);
            services.call(work, "payment", payment, readOnly -> {});
        });

        commit(transaction);
        assertThat(commands()).hasSize(1);
    }

    @Test
    void instanceWithoutAStoreNeverAcknowledgesTheCheck() {
        services.ledger.prepareFor(new BranchId(TRANSACTION, DELIVERY + ".1", "ledger"));
        added.prepareFor(new BranchId(TRANSACTION, DELIVERY + ".2", "added"));
        BranchOrders former = instance(services.calls(services.ledger));

        assertThat(send(former, Kind.COMMIT, DELIVERY, 2)).isEqualTo(BranchOutcome.UNCONFIRMED);
        assertThat(send(former, Kind.COMMIT, check, 2)).isEqualTo(BranchOutcome.ELSEWHERE);

        nanos.addAndGet(MissingStores.HAZARD_AFTER.toNanos());
        assertThat(send(former, Kind.COMMIT, check, 2)).isEqualTo(BranchOutcome.HAZARD);
    }

    @Test
    void identicalInstanceAcknowledgesTheCheckOnceNothingIsPrepared() {
        added.prepareFor(new BranchId(TRANSACTION, DELIVERY + ".1", "added"));
        BranchOrders replacement = instance(both);

        assertThat(commitFromRecovery(replacement, check)).isEqualTo(BranchOutcome.UNFINISHED);
        nanos.addAndGet(MissingStores.HAZARD_AFTER.toNanos());
        assertThat(commitFromRecovery(replacement, check)).isEqualTo(BranchOutcome.UNFINISHED);

        assertThat(send(replacement, Kind.COMMIT, DELIVERY, 1)).isEqualTo(BranchOutcome.COMMITTED);
        assertThat(commitFromRecovery(replacement, check)).isEqualTo(BranchOutcome.COMMITTED);
    }

    @Test
    void commandsForTheCheckEndNoBranchAndRevealNoOutcome() {
        added.prepareFor(new BranchId(TRANSACTION, DELIVERY + ".1", "added"));
        BranchOrders instance = instance(both);

        assertThat(commitFromRecovery(instance, check)).isEqualTo(BranchOutcome.UNFINISHED);
        assertThat(send(instance, Kind.COMMIT, check, 1)).isEqualTo(BranchOutcome.COMMITTED);
        assertThat(send(instance, Kind.ROLLBACK, check, 1)).isEqualTo(BranchOutcome.ROLLED_BACK);
        assertThat(send(instance, Kind.STATUS, check, 1)).isEqualTo(BranchOutcome.UNKNOWN);
        assertThat(added.calls).isEmpty();
    }

    /** An instance of an earlier release rolls back what is below the parent of a number that it commits. */
    @Test
    void checkHasNoSiblingsThatAnEarlierReleaseCouldRollBack() {
        assertThat(DELIVERY).doesNotStartWith(BranchNumber.parent(check) + ".");
        assertThat(BranchNumber.require(check)).isEqualTo(check);
    }

    @Test
    void callerThatAsksForNoCheckReceivesNone() {
        Transaction transaction = services.begin();
        CallContext call = new CallContext(
                transaction.id(),
                CALL,
                "payment",
                services.clocks.runtime(Clocks.KEYS, 1).wallClock().instant(),
                Duration.ofMinutes(1),
                CallContext.markedAsAcceptingCounts(NONCE));
        RemoteBranch branch = Services.join(payment, call.write(Clocks.KEYS));
        branch.transaction().enlist("added");

        assertThat(Services.await(branch.finish())).contains("@payment=P").doesNotContain("+");
    }

    @Test
    void callerAcceptsOnlyTheCheckThatItAskedFor() {
        String asking = CallContext.markedAsAcceptingStoreCheck(NONCE);

        assertThat(read(asking, check, "payment")).isInstanceOf(Verified.Accepted.class);
        assertThat(read(NONCE, check, "payment")).isInstanceOf(Verified.Refused.class);
        assertThat(read(asking, check, "inventory")).isInstanceOf(Verified.Refused.class);
        assertThat(read(asking, "1.1111111.1.2222222.2.0.1234567", "payment")).isInstanceOf(Verified.Refused.class);
    }

    @Test
    void onlyCallsWithTooLittleRoomNeedACheck() {
        assertThat(BranchNumber.needsStoreCheck("64.1234567.64")).isFalse();
        assertThat(BranchNumber.needsStoreCheck("640.1234567.64")).isTrue();
        assertThat(StoreCheck.callOf(check)).contains(CALL);
        assertThat(StoreCheck.callOf("1.1234567.1.1234567.0.7654321")).isEmpty();
    }

    @Test
    void checksDoNotLowerTheLimitOfADecision() {
        Transaction transaction = services.begin();

        atSecondLevel(transaction, work -> pay(work, 9));
        pay(transaction, 54);

        commit(transaction);
        assertThat(commands()).hasSize(DecisionRecord.BRANCHES_MAX);
        assertThat(added.branches.values()).hasSize(63).containsOnly(BranchStatus.COMMITTED);
    }

    @Test
    void checksDoNotLowerTheLimitOfAResponse() {
        Transaction transaction = services.begin();

        services.call(transaction, "inventory", inventory, first -> {
            for (int i = 0; i < 4; i++) {
                services.call(first, "inventory", inventory, second -> pay(second, 9));
            }
        });

        commit(transaction);
        assertThat(added.branches.values()).hasSize(36).containsOnly(BranchStatus.COMMITTED);
    }

    private static void commit(Transaction transaction) {
        assertThat(transaction.commit()).isInstanceOf(Outcome.Committed.class);
        assertThat(Services.await(transaction.completion())).isInstanceOf(Outcome.Committed.class);
    }

    private void atSecondLevel(Transaction transaction, Consumer<Transaction> work) {
        services.call(transaction, "inventory", inventory, first -> services.call(first, "inventory", inventory, work));
    }

    private void pay(Transaction caller, int times) {
        for (int i = 0; i < times; i++) {
            services.call(caller, "payment", payment, work -> work.enlist("added"));
        }
    }

    /** Returns the numbers that received a command, without retries. */
    private List<String> commands() {
        return services.sent.stream()
                .map(path -> path.split("/", -1)[4])
                .distinct()
                .toList();
    }

    private BranchOrders instance(BranchCalls calls) {
        return new BranchOrders(calls, new IncomingCalls(RemoteOptions.of("payment")), nanos::get);
    }

    private static BranchOutcome send(BranchOrders instance, Kind kind, String branch, int count) {
        return send(instance, kind, branch, Services.nonce(kind, count));
    }

    private static BranchOutcome commitFromRecovery(BranchOrders instance, String branch) {
        return send(instance, Kind.COMMIT, branch, BranchCommand.markedWithCount(NONCE, Optional.empty()));
    }

    private static BranchOutcome send(BranchOrders instance, Kind kind, String branch, String nonce) {
        return Services.await(
                instance.carryOut(new BranchCommand(kind, TRANSACTION, branch, "payment", Instant.EPOCH, nonce)));
    }

    private static Verified<CallAnswer> read(String nonce, String number, String service) {
        CallAnswer answer = new CallAnswer(nonce, List.of(prepared(DELIVERY, "payment"), prepared(number, service)));
        CallContext call = new CallContext(TRANSACTION, CALL, "payment", Instant.EPOCH, Duration.ofSeconds(1), nonce);
        return CallAnswer.read(Clocks.KEYS, List.of(answer.write(Clocks.KEYS)), call);
    }

    private static VotedBranch prepared(String number, String service) {
        return new VotedBranch(new BranchId(TRANSACTION, number, RemoteParticipant.nameOf(service)), Vote.PREPARED);
    }
}
