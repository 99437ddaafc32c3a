package io.distlock.txn.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.TestTimeout;
import io.distlock.txn.BranchId;
import io.distlock.txn.Outcome;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionId;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.engine.BranchCalls;
import io.distlock.txn.engine.Confirmations;
import io.distlock.txn.engine.FakeParticipant;
import io.distlock.txn.engine.ParticipantCalls;
import io.distlock.txn.engine.ReplicaException;
import io.distlock.txn.engine.SubordinateTransaction;
import io.distlock.txn.remote.BranchCommand.Kind;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.BranchesBelow;
import io.distlock.txn.spi.DecisionRecord;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.spi.TransactionParticipant;
import io.distlock.txn.spi.Vote;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Votes that name the databases in which a call prepared, and the commands that follow them. */
class NamedVoteTests {

    private static final TransactionId TRANSACTION = new TransactionId("00000000000000c0", "00000000000000c1", 1);
    private static final String DELIVERY = "1.7654321";
    private static final String SECOND_LEVEL = "64.1234567.64.1234567";

    private final Services services = new Services();
    // Not the shared threads, which the initiator's commands can all occupy.
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicLong nanos = new AtomicLong();
    private final Database stock = new Database("stock", "7/stock");
    private final Database archive = new Database("archive", "7/archive");
    private final FakeParticipant outbox = new FakeParticipant("outbox");

    @AfterEach
    void close() {
        services.close();
        threads.shutdownNow();
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void commandVisitsNoneOfTheOtherDatabases(boolean commits, boolean reachesVoter) {
        List<Database> tenants = IntStream.range(0, 200)
                .mapToObj(i -> new Database("tenant" + i, "7/tenant" + i))
                .toList();
        RemoteBranches voter = instance(tenants.toArray(Database[]::new));
        services.addresses.put("inventory", reachesVoter ? voter : instance(tenants.toArray(Database[]::new)));
        Transaction transaction = services.begin();
        services.call(transaction, "inventory", voter, work -> work.enlist("tenant17"));

        Outcome outcome = commits ? transaction.commit() : transaction.rollback();

        assertThat(Services.await(transaction.completion())).isEqualTo(outcome);
        assertThat(tenants.get(17).state.branches.values())
                .containsExactly(commits ? BranchStatus.COMMITTED : BranchStatus.ROLLED_BACK);
        assertThat(tenants).filteredOn(tenant -> tenant.requests.get() > 0).containsExactly(tenants.get(17));
    }

    @Test
    void callInSeveralDatabasesCommitsAllOfThemOnAnotherInstance() {
        services.addresses.put("inventory", instance(stock, archive, outbox));
        Transaction transaction = services.begin();
        services.call(transaction, "inventory", instance(stock, archive, outbox), work -> List.of(
                        "stock", "outbox", "archive", "stock")
                .forEach(work::enlist));

        assertThat(transaction.commit()).isInstanceOf(Outcome.Committed.class);

        assertThat(List.of(stock.state, archive.state, outbox))
                .allSatisfy(store -> assertThat(store.branches.values()).containsOnly(BranchStatus.COMMITTED));
        // An instance of an earlier release rolls back the siblings of a number that it commits.
        assertThat(services.sent.stream().map(path -> BranchNumber.parent(path.split("/", -1)[4])))
                .hasSize(3)
                .doesNotHaveDuplicates();
    }

    @Test
    void callToAServiceWithOneDatabaseIsOneBranchAlsoWithMessages() {
        RemoteBranches inventory = instance(stock, outbox);
        services.addresses.put("inventory", inventory);
        Transaction transaction = services.begin();
        for (int i = 0; i < DecisionRecord.BRANCHES_MAX; i++) {
            services.call(transaction, "inventory", inventory, work -> List.of("outbox", "stock")
                    .forEach(work::enlist));
        }

        assertThat(transaction.commit()).isInstanceOf(Outcome.Committed.class);
        assertThat(services.sent).hasSize(DecisionRecord.BRANCHES_MAX);
    }

    @Test
    void instanceOnAnotherDatabaseNeverAcknowledges() {
        String number = numberOf("stock", DELIVERY, stock);
        BranchOrders moved = orders(new Database("stock", "8/stock"));

        assertThat(send(moved, Kind.COMMIT, number)).isEqualTo(BranchOutcome.ELSEWHERE);
        assertThat(send(moved, Kind.ROLLBACK, number)).isEqualTo(BranchOutcome.UNFINISHED);
        nanos.addAndGet(Confirmations.WITNESS_WAIT.toNanos());
        assertThat(send(moved, Kind.COMMIT, number)).isEqualTo(BranchOutcome.ELSEWHERE);
        nanos.addAndGet(MissingStores.HAZARD_AFTER.toNanos());
        assertThat(send(moved, Kind.COMMIT, number)).isEqualTo(BranchOutcome.HAZARD);
    }

    @ParameterizedTest
    @ValueSource(strings = {DELIVERY + ".0.0000000", DELIVERY + ".2.8800412.1.0.0000000"})
    void sumOfZeroIsNotTakenForThatOfNoStores(String number) {
        assertThat(send(orders(stock), Kind.COMMIT, number)).isEqualTo(BranchOutcome.ELSEWHERE);
        assertThat(send(orders(), Kind.COMMIT, number)).isEqualTo(BranchOutcome.ELSEWHERE);
    }

    @Test
    void databaseThatLeavesTheDigitsOfASumUnchangedIsVisitedBesideAnAddedOne() {
        Database colliding = new Database("a", "7/12376");
        String number = numberOf("a", SECOND_LEVEL, colliding, outbox);
        assertThat(number).isEqualTo(numberOf("outbox", SECOND_LEVEL, stock, archive, outbox));
        colliding.state.prepareFor(new BranchId(TRANSACTION, number + ".1", "a"));

        assertThat(send(orders(colliding, outbox, archive), Kind.COMMIT, number))
                .isEqualTo(BranchOutcome.COMMITTED);

        assertThat(colliding.state.branches.values()).containsExactly(BranchStatus.COMMITTED);
        assertThat(archive.requests).hasValue(0);
    }

    @Test
    void voterWhoseDataSourceHasMovedDoesNotAcknowledge() {
        String number = numberOf("stock", DELIVERY, stock);
        BranchCalls calls = calls(stock);
        IncomingCalls incoming = voted(calls, DELIVERY, number);
        stock.database = "8/stock";

        assertThat(send(new BranchOrders(calls, incoming, nanos::get), Kind.COMMIT, number))
                .isEqualTo(BranchOutcome.ELSEWHERE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void branchThatIsFoundProvesAVoteWithAnOutdatedIdentity(boolean reachesVoter) {
        RemoteBranches voter = instance(stock);
        services.addresses.put("inventory", reachesVoter ? voter : instance(stock));
        Transaction transaction = services.begin();
        services.call(transaction, "inventory", voter, work -> work.enlist("stock"));
        stock.database = "8/stock";

        assertThat(transaction.commit()).isInstanceOf(Outcome.Committed.class);

        assertThat(services.sent).hasSize(1);
        assertThat(stock.state.branches.values()).containsExactly(BranchStatus.COMMITTED);
    }

    @Test
    void nameOfADatabaseIsNoEvidenceAlsoAmongSeveral() {
        stock.database = "stock";

        assertThat(send(orders(stock, archive), Kind.COMMIT, numberOf("stock", DELIVERY, stock, archive)))
                .isEqualTo(BranchOutcome.UNCONFIRMED);
    }

    @Test
    void nameDoesNotLowerTheLimitOfAResponse() {
        RemoteBranches inventory = instance(stock, services.remote("payment"));
        services.addresses.put("inventory", inventory);
        services.addresses.put("payment", services.service("payment", calls(services.ledger), 22));
        Transaction transaction = services.begin();
        services.call(transaction, "inventory", inventory, work -> {
            for (int i = 1; i < DecisionRecord.BRANCHES_MAX; i++) {
                services.call(work, "payment", services.payment, payment -> payment.enlist("ledger"));
            }
            work.enlist("stock");
        });

        assertThat(transaction.commit()).isInstanceOf(Outcome.Committed.class);
    }

    @Test
    void matchingIdentityIsNoEvidence() {
        assertThat(send(orders(archive, stock), Kind.COMMIT, numberOf("stock", DELIVERY, stock)))
                .isEqualTo(BranchOutcome.UNCONFIRMED);
    }

    @Test
    void waitingTurnsAMissingWitnessNeitherIntoACommitNorIntoAHazard() {
        stock.database = "stock";
        String number = numberOf("stock", DELIVERY, stock);
        BranchOrders sameName = orders(new Database("stock", "stock"));
        stock.state.prepareFor(new BranchId(TRANSACTION, number + ".1", "stock"));

        assertThat(send(sameName, Kind.COMMIT, number)).isEqualTo(BranchOutcome.UNCONFIRMED);
        assertThat(send(orders(stock), Kind.COMMIT, number)).isEqualTo(BranchOutcome.COMMITTED);
        nanos.addAndGet(MissingStores.HAZARD_AFTER.toNanos());
        assertThat(send(sameName, Kind.COMMIT, number)).isEqualTo(BranchOutcome.UNCONFIRMED);
    }

    @Test
    void voteFromBeforeTheFirstSessionIsRecognizedButProvesNothing() {
        String number = numberOf("stock", DELIVERY, new Database("stock", ""), outbox);
        BranchOrders identified = orders(stock, outbox);

        assertThat(send(identified, Kind.COMMIT, number)).isEqualTo(BranchOutcome.UNCONFIRMED);
        stock.state.prepareFor(new BranchId(TRANSACTION, number + ".1", "stock"));
        assertThat(send(identified, Kind.COMMIT, number)).isEqualTo(BranchOutcome.COMMITTED);
    }

    @Test
    void commandIdentifiesADatabaseThatNoSessionHasReached() {
        String number = numberOf("stock", DELIVERY, stock);
        stock.state.prepareFor(new BranchId(TRANSACTION, number + ".1", "stock"));
        stock.database = "";
        stock.state.beforeScan(() -> stock.database = "7/stock");

        assertThat(send(orders(stock, archive), Kind.COMMIT, number)).isEqualTo(BranchOutcome.COMMITTED);
        assertThat(archive.requests).hasValue(0);
    }

    @Test
    void databasesWhoseFingerprintsCollideAreNotNamed() {
        String number = numberOf("stock", SECOND_LEVEL, stock);
        Database lookalike = IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> new Store("archive@7/" + i, List.of("archive")))
                .filter(store -> BranchNumber.withStores(SECOND_LEVEL, Fingerprint.ofOne(store.hash()))
                        .equals(number))
                .map(store -> new Database("archive", store.identity().substring("archive@".length())))
                .findFirst()
                .orElseThrow();

        assertThat(numberOf("stock", SECOND_LEVEL, stock, lookalike)).isEqualTo(SECOND_LEVEL);
    }

    @Test
    void secondDatabaseOfACallIsNotNamedByASiblingOfTheFirst() {
        String parent = BranchNumber.parent(numberOf("stock", SECOND_LEVEL, stock));
        Database sibling = IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> new Store("archive@7/" + i, List.of("archive")))
                .filter(store -> BranchNumber.withStores(SECOND_LEVEL, Fingerprint.ofOne(store.hash()))
                        .startsWith(parent + "."))
                .map(store -> new Database("archive", store.identity().substring("archive@".length())))
                .findFirst()
                .orElseThrow();
        VoteNumbers numbers = numbers(SECOND_LEVEL, stock, sibling);

        assertThat(numbers.of("stock")).startsWith(parent + ".");
        assertThat(numbers.of("archive")).isEqualTo(SECOND_LEVEL);
    }

    @Test
    void callCommitsInADatabaseThatWasPromotedAfterItBegan() {
        archive.isReplica = true;

        Outcome outcome = call(work -> {
            archive.isReplica = false;
            List.of("archive", "stock", "outbox").forEach(work::enlist);
        });

        assertThat(outcome).isInstanceOf(Outcome.Committed.class);
        assertThat(archive.state.branches.values()).containsExactly(BranchStatus.COMMITTED);
    }

    @Test
    void instanceThatStillReachesTheReplicaDoesNotAcknowledge() {
        archive.isReplica = true;
        String number = numberOf("archive", DELIVERY, stock, archive, outbox);
        BranchOrders instance = orders(stock, archive, outbox);
        archive.state.prepareFor(new BranchId(TRANSACTION, number + ".1", "archive"));

        assertThat(send(instance, Kind.COMMIT, number)).isEqualTo(BranchOutcome.UNFINISHED);
        archive.isReplica = false;
        assertThat(send(instance, Kind.COMMIT, number)).isEqualTo(BranchOutcome.COMMITTED);
    }

    @Test
    void replicaThatAVoteDoesNotNameLeavesItsCommitUnconfirmed() {
        archive.isReplica = true;

        assertThat(send(orders(stock, archive), Kind.COMMIT, DELIVERY)).isEqualTo(BranchOutcome.UNCONFIRMED);
    }

    @Test
    void commandDoesNotVisitAReplicaBesideTheOnlyDatabase() {
        archive.isReplica = true;

        assertThat(send(
                        orders(stock, archive, outbox),
                        Kind.ROLLBACK,
                        numberOf("stock", DELIVERY, stock, archive, outbox)))
                .isEqualTo(BranchOutcome.ROLLED_BACK);
        assertThat(archive.requests).hasValue(0);
    }

    @Test
    void voteForALostDeliveryDoesNotAcknowledgeAStoreCheckFromAReplica() {
        String call = "1.1111111.1.2222222.1";
        BranchCalls calls = calls(stock, outbox);
        String check =
                BranchNumber.storeCheck(call, Fingerprint.ofSum(Stores.of(calls).all()));
        IncomingCalls incoming = voted(calls, call + ".3333333", check);
        stock.state.prepareFor(new BranchId(TRANSACTION, call + ".4444444.1", "stock"));
        stock.isReplica = true;

        assertThat(send(new BranchOrders(calls, incoming, nanos::get), Kind.COMMIT, check))
                .isEqualTo(BranchOutcome.ELSEWHERE);
    }

    private Outcome call(Consumer<Transaction> work) {
        services.addresses.put("inventory", instance(stock, archive, outbox));
        Transaction transaction = services.begin();
        services.call(transaction, "inventory", instance(stock, archive, outbox), work);
        return transaction.commit();
    }

    private ParticipantCalls calls(TransactionParticipant... participants) {
        return new ParticipantCalls(List.of(participants), threads, services.timer, TestTimeout.LIMIT);
    }

    private RemoteBranches instance(TransactionParticipant... participants) {
        return services.service("inventory", calls(participants), 21);
    }

    private BranchOrders orders(TransactionParticipant... participants) {
        return new BranchOrders(calls(participants), new IncomingCalls(RemoteOptions.of("inventory")), nanos::get);
    }

    /** Returns the memory of an instance that has voted for work in the stock database. */
    private static IncomingCalls voted(BranchCalls calls, String delivery, String number) {
        SubordinateTransaction work = new SubordinateTransaction(
                new BranchId(TRANSACTION, delivery, "http:inventory"),
                participant -> number,
                TransactionOptions.of("call"),
                calls,
                () -> 0);
        work.enlist("stock");
        IncomingCalls incoming = new IncomingCalls(RemoteOptions.of("inventory"));
        incoming.end(work, 0, List.of());
        return incoming;
    }

    private String numberOf(String participant, String delivery, TransactionParticipant... participants) {
        return numbers(delivery, participants).of(participant);
    }

    private VoteNumbers numbers(String delivery, TransactionParticipant... participants) {
        CallContext call = new CallContext(
                TRANSACTION,
                BranchNumber.parent(delivery),
                "inventory",
                Instant.EPOCH,
                Duration.ofSeconds(1),
                CallContext.markedAsAcceptingCounts("A".repeat(22)));
        return new VoteNumbers(call, delivery, Stores.of(calls(participants)));
    }

    private static BranchOutcome send(BranchOrders instance, Kind kind, String number) {
        return Services.await(instance.carryOut(
                new BranchCommand(kind, TRANSACTION, number, "inventory", Instant.EPOCH, Services.nonce(kind, 1))));
    }

    /** Has the identity of an XA database, and counts the requests that would reach its server. */
    private static final class Database implements TransactionParticipant {

        final FakeParticipant state;
        final AtomicInteger requests = new AtomicInteger();
        volatile String database;
        volatile boolean isReplica;

        Database(String name, String database) {
            this.state = new FakeParticipant(name);
            this.database = database;
        }

        @Override
        public String name() {
            return state.name();
        }

        @Override
        public Optional<String> storeIdentity() {
            return Optional.of(name() + "@" + database + (isReplica ? ReplicaException.IDENTITY_SUFFIX : ""));
        }

        @Override
        public Vote prepare(BranchId branch) throws InterruptedException {
            return reach().prepare(branch);
        }

        @Override
        public void commit(BranchId branch) {
            reach().commit(branch);
        }

        @Override
        public void rollback(BranchId branch) {
            reach().rollback(branch);
        }

        @Override
        public BranchStatus status(BranchId branch) {
            return reach().status(branch);
        }

        @Override
        public List<InDoubtBranch> inDoubt(int limit) {
            return reach().inDoubt(limit);
        }

        /** Includes the branches that it has committed, as an XA participant remembers its own. */
        @Override
        public BranchesBelow below(TransactionId transaction, String branch) {
            var unused = inDoubt(1);
            return new BranchesBelow(
                    state.branches.keySet().stream()
                            .filter(one -> one.transaction().equals(transaction) && one.isBelow(branch))
                            .toList(),
                    false);
        }

        private FakeParticipant reach() {
            requests.incrementAndGet();
            if (isReplica) {
                throw new ReplicaException("Leads to a replica", storeIdentity().orElseThrow());
            }
            return state;
        }
    }
}
