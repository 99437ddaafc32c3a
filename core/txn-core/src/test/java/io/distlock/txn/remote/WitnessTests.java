package io.distlock.txn.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.TestTimeout;
import io.distlock.txn.BranchId;
import io.distlock.txn.Heuristic;
import io.distlock.txn.HeuristicOutcome;
import io.distlock.txn.Outcome;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionId;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.engine.Confirmations;
import io.distlock.txn.engine.EngineOptions;
import io.distlock.txn.engine.EngineRuntime;
import io.distlock.txn.engine.EngineSetup;
import io.distlock.txn.engine.FakeParticipant;
import io.distlock.txn.engine.ParticipantCalls;
import io.distlock.txn.engine.TransactionEngine;
import io.distlock.txn.log.memory.MemoryDecisionLog;
import io.distlock.txn.recovery.Recovery;
import io.distlock.txn.recovery.RecoveryOptions;
import io.distlock.txn.recovery.RecoveryReport;
import io.distlock.txn.recovery.Resolver;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.Decision;
import io.distlock.txn.spi.DecisionRecord;
import io.distlock.txn.spi.Incarnation;
import io.distlock.txn.spi.TransactionParticipant;
import io.distlock.txn.xa.SimulatedXaResource;
import io.distlock.txn.xa.XaOptions;
import io.distlock.txn.xa.XaParticipant;
import io.distlock.txn.xa.XaSource;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a COMMIT decision is deleted, kept or expired. Databases of the same name have the same identity here. */
class WitnessTests {

    private final Services services = new Services();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Clocks clocks = new Clocks();
    private final Database stock = new Database("stock");
    private final Database copy = new Database("stock");
    private final Database own = new Database("own");
    private final FakeParticipant outbox = new FakeParticipant("outbox");
    private final AtomicInteger commands = new AtomicInteger();
    private final RemoteBranches voter = instance(stock);
    private final EngineSetup setup = EngineSetup.of(
            new MemoryDecisionLog(services.decisions, "orders", clocks),
            calls(
                    own.participant(),
                    new RemoteParticipant("inventory", this::send, services.clocks.runtime(Clocks.KEYS, 1))),
            new EngineRuntime(services.timer, () -> clocks.nanos, clocks, new SplittableRandom(1)),
            EngineOptions.of("orders").withRetry(Duration.ofMillis(1), Duration.ofMillis(2)));
    private final TransactionEngine engine = new TransactionEngine(setup);
    private final Recovery recovery =
            new Recovery(setup, RecoveryOptions.defaults(), engine::isOpen, inDoubt -> false, Optional.empty());

    /** Chooses the instance for the nth command. */
    private volatile IntFunction<RemoteBranches> balancer = n -> voter;

    @AfterEach
    void close() {
        services.close();
        threads.shutdownNow();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void anotherInstanceConfirmsSeveralStoresWithoutARetry(int level) {
        balancer = n -> instance(stock);

        TransactionId id = order(level);

        assertDeleted(id);
        assertThat(stock.prepared).isEmpty();
        assertThat(services.sent).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void instanceOnACopyKeepsTheDecisionAlthoughItCommitsAnotherStore(int level) {
        RemoteBranches onCopy = instance(copy);
        balancer = n -> onCopy;

        TransactionId id = order(level);

        assertThat(outbox.branches.values()).containsExactly(BranchStatus.COMMITTED);
        assertThat(stock.prepared)
                .singleElement()
                .extracting(decision(id)::decisionFor)
                .isEqualTo(Decision.COMMIT);
        assertThat(decision(id).isUnconfirmed()).isTrue();
        int sent = commands.get();
        assertThat(pass().heuristics()).isZero();
        assertThat(recovery.unconfirmedDecisions()).isOne();
        assertThat(commands).hasValue(sent);
    }

    @Test
    void retryReachesTheInstanceThatHasTheBranch() {
        balancer = n -> n < 10 ? instance(copy) : voter;

        assertDeleted(order(1));

        assertThat(stock.prepared).isEmpty();
    }

    @Test
    void callerAndLocksWaitForFiveUnconfirmedResponsesAndTheSearchContinues() {
        CompletableFuture<RemoteBranches> sixth = new CompletableFuture<>();
        balancer = n -> n < 5 ? instance(copy) : Services.await(sixth);
        Transaction transaction = beginWithStock();

        assertThat(transaction.commit()).isEqualTo(new Outcome.Committed(transaction.id(), List.of()));
        assertThat(transaction.completion()).isCompleted();
        assertThat(engine.isOpen(transaction.id())).isTrue();

        sixth.complete(instance(copy));
        assertThat(decision(awaitEnd(transaction)).isUnconfirmed()).isTrue();
    }

    @Test
    void searchKeepsTheCountOfTheVoteAfterTheCompletion() {
        balancer = n -> instance(n < 10 ? copy : stock);

        assertDeleted(commit(beginWithStock()));
    }

    @Test
    void unfinishedResponseRestartsTheCount() {
        stock.failsToCommit = true;
        balancer = n -> n == 4 ? voter : instance(copy);

        assertThat(commandsUntilCompletion(beginWithStock())).isEqualTo(10);
    }

    @Test
    void instanceWithoutTheDatabaseNeitherCountsNorRestartsTheCount() {
        balancer = n -> instance(n % 2 == 0 ? copy : new Database("archive"));

        assertThat(commandsUntilCompletion(beginWithStock())).isEqualTo(9);
    }

    @Test
    void thirdLevelCallThatTwoInstancesCommitInPartsCompletesBeforeTheSearchEnds() {
        Database queue = new Database("queue");
        Supplier<RemoteBranches> instances =
                () -> services.service("inventory", calls(stock.participant(), queue.participant()), 21);
        balancer = n -> {
            queue.failsToCommit = !stock.prepared.isEmpty();
            return instances.get();
        };
        Transaction transaction = engine.begin(TransactionOptions.of("order"));
        Consumer<Transaction> third = second -> services.call(second, "inventory", instances.get(), work -> {
            stock.write(work);
            queue.write(work);
        });
        services.call(transaction, "inventory", voter, first -> services.call(first, "inventory", voter, third));

        assertThat(commandsUntilCompletion(transaction)).isLessThan(10);
        assertThat(List.of(stock.commits.get(), queue.commits.get())).containsOnly(1);
        assertThat(decision(transaction.id()).isUnconfirmed()).isTrue();
    }

    @Test
    void witnessOfOneBranchDoesNotVouchForAnotherInTheSameDatabase() {
        balancer = n -> instance(stock);
        Transaction transaction = engine.begin(TransactionOptions.of("order"));
        services.call(
                transaction, "inventory", voter, work -> List.of(stock, stock).forEach(each -> each.write(work)));
        stock.prepared.remove(stock.prepared().get(0));

        assertThat(decision(commit(transaction)).isUnconfirmed()).isTrue();
    }

    @Test
    void failingCommitIsRetriedAlthoughAnotherInstanceFindsNothing() {
        balancer = n -> {
            stock.failsToCommit = n < 100;
            return n % 2 == 0 ? voter : instance(copy);
        };

        assertDeleted(order(1));

        assertThat(stock.prepared).isEmpty();
    }

    @Test
    void instanceWithoutTheDatabaseDoesNotProlongTheWait() {
        balancer = n -> instance(n % 2 == 0 ? copy : new Database("archive"));

        assertThat(decision(order(1)).isUnconfirmed()).isTrue();
    }

    @Test
    void thirdLevelDatabaseThatNoInstanceHasBecomesAHazard() {
        RemoteBranches lacking = instance(new Database("archive"));
        balancer = n -> {
            services.clocks.pass(Duration.ofSeconds(10));
            return lacking;
        };
        Transaction transaction = engine.begin(TransactionOptions.of("order"));
        services.call(
                transaction,
                "inventory",
                voter,
                first -> services.call(
                        first, "inventory", voter, second -> services.call(second, "inventory", voter, stock::write)));

        transaction.commit();

        assertThat(Services.await(transaction.completion())).isInstanceOf(Outcome.Mixed.class);
        assertThat(decision(awaitEnd(transaction)).heuristics())
                .extracting(Heuristic::isUnconfirmed)
                .containsExactly(false, true);
    }

    @Test
    void voterAsksACustomParticipantWhoseBranchAnotherInstanceHasCommitted() {
        balancer = n -> {
            stock.failsToCommit = n < 2;
            if (n == 0) {
                outbox.failing(new IllegalStateException("unavailable"));
            }
            return n == 1 ? instance(stock) : voter;
        };

        assertDeleted(order(1));
    }

    @Test
    void missingBranchOfTheInitiatorKeepsTheDecisionAndCommitsWhenItAppears() {
        TransactionId id = crashAfterDeciding("1", "own");

        pass();
        assertThat(decision(id).isUnconfirmed()).isTrue();

        own.prepared.add(new BranchId(id, "1", "own"));
        assertThat(pass().heuristics()).isZero();
        assertThat(own.commits).hasValue(1);
    }

    /** The second number names the database by an outdated identity. */
    @ParameterizedTest
    @ValueSource(strings = {"1.7654321", "1.7654321.0123456.7654321"})
    void recoveryKeepsTheDecisionOfAVoteWhoseCountIsLost(String vote) {
        TransactionId id = crashAfterDeciding(vote, "http:inventory");
        stock.prepared.add(new BranchId(id, vote + ".1", "stock"));

        pass();
        assertThat(stock.commits).hasValue(1);
        assertThat(decision(id).isUnconfirmed()).isFalse();

        clocks.pass(Confirmations.WITNESS_WAIT);
        pass();
        assertThat(decision(id).isUnconfirmed()).isTrue();
    }

    @Test
    void decisionExpiresOnlyWhenItsServiceRespondsThatNothingIsPrepared() {
        balancer = n -> instance(copy);
        TransactionId id = order(1);

        clocks.pass(Duration.ofDays(29));
        pass();
        clocks.pass(Duration.ofDays(1));
        balancer = n -> voter;
        pass();
        stock.prepared.clear();
        balancer = n -> {
            throw new IllegalStateException("unavailable");
        };
        pass();
        assertThat(services.decisions.read(id)).isPresent();

        balancer = n -> voter;
        pass();
        assertThat(services.decisions.read(id)).isEmpty();
        assertThat(recovery.unconfirmedDecisions()).isZero();
    }

    @Test
    void hazardIsNeitherReplacedNorExpired() {
        TransactionId id = crashAfterDeciding("1", "own");
        BranchId branch = new BranchId(id, "1", "own");
        Services.await(
                setup.log().note(new Heuristic(branch, HeuristicOutcome.HAZARD, "gone", Instant.EPOCH), decision(id)));
        Services.await(setup.log().note(Heuristic.unconfirmed(branch, Instant.EPOCH), decision(id)));

        assertThat(pass().heuristics()).isOne();
        assertThat(services.decisions.read(id)).isPresent();
    }

    @Test
    void operatorDeletesAKeptDecisionOnlyWithAWitness() {
        balancer = n -> instance(copy);
        TransactionId id = order(1);

        Services.await(new Resolver(setup).commit(id));
        assertThat(services.decisions.read(id)).isPresent();

        balancer = n -> voter;
        Services.await(new Resolver(setup).commit(id));
        assertThat(services.decisions.read(id)).isEmpty();
    }

    private TransactionId order(int level) {
        Transaction transaction = engine.begin(TransactionOptions.of("order"));
        call(transaction, level);
        return commit(transaction);
    }

    private Transaction beginWithStock() {
        Transaction transaction = engine.begin(TransactionOptions.of("order"));
        services.call(transaction, "inventory", voter, stock::write);
        return transaction;
    }

    private int commandsUntilCompletion(Transaction transaction) {
        CompletionStage<Integer> sent = transaction.completion().thenApply(outcome -> commands.get());
        commit(transaction);
        return Services.await(sent);
    }

    private void call(Transaction caller, int levels) {
        services.call(caller, "inventory", voter, work -> {
            if (levels > 1) {
                call(work, levels - 1);
            } else {
                stock.write(work);
                work.enlist("outbox");
            }
        });
    }

    private TransactionId commit(Transaction transaction) {
        assertThat(transaction.commit()).isInstanceOf(Outcome.Committed.class);
        assertThat(Services.await(transaction.completion())).isInstanceOf(Outcome.Committed.class);
        return awaitEnd(transaction);
    }

    private TransactionId awaitEnd(Transaction transaction) {
        Awaitility.await().atMost(TestTimeout.LIMIT).until(() -> !engine.isOpen(transaction.id()));
        return transaction.id();
    }

    private TransactionId crashAfterDeciding(String number, String participant) {
        Incarnation crashed = services.decisions.open("crashed", Instant.EPOCH);
        TransactionId id = new TransactionId(crashed.log(), crashed.id(), 1);
        services.decisions.commit(
                DecisionRecord.commit(id, List.of(new BranchId(id, number, participant)), "crashed", Instant.EPOCH));
        services.decisions.fence(crashed.id());
        return id;
    }

    private RecoveryReport pass() {
        return Services.await(recovery.pass());
    }

    private DecisionRecord decision(TransactionId id) {
        return services.decisions.read(id).orElseThrow();
    }

    private void assertDeleted(TransactionId id) {
        assertThat(services.decisions.read(id)).isEmpty();
    }

    /** Each command takes a second on the initiator's clock. */
    private synchronized RemoteCalls.Answer send(String target, RemoteCalls.Order order) {
        clocks.pass(Duration.ofSeconds(1));
        services.addresses.put(target, balancer.apply(commands.getAndIncrement()));
        return services.send(target, order);
    }

    private RemoteBranches instance(Database database) {
        return services.service("inventory", calls(database.participant(), outbox, services.remote("inventory")), 21);
    }

    private ParticipantCalls calls(TransactionParticipant... participants) {
        return new ParticipantCalls(List.of(participants), threads, services.timer, TestTimeout.LIMIT);
    }

    private static final class Database implements SimulatedXaResource.Store, XaSource.Session {

        final Set<BranchId> prepared = ConcurrentHashMap.newKeySet();
        final AtomicInteger commits = new AtomicInteger();
        volatile boolean failsToCommit;
        private final String name;

        Database(String name) {
            this.name = name;
        }

        XaParticipant participant() {
            return new XaParticipant(name, () -> this, XaOptions.defaults(), System::nanoTime);
        }

        void write(Transaction work) {
            prepared.add(work.enlist(name));
        }

        @Override
        public boolean prepare(BranchId branch) {
            return prepared.contains(branch);
        }

        @Override
        public void commit(BranchId branch) throws XAException {
            if (failsToCommit) {
                throw new XAException(XAException.XAER_RMFAIL);
            }
            if (!prepared.remove(branch)) {
                throw new XAException(XAException.XAER_NOTA);
            }
            commits.incrementAndGet();
        }

        @Override
        public void rollback(BranchId branch) {
            prepared.remove(branch);
        }

        @Override
        public List<BranchId> prepared() {
            return List.copyOf(prepared);
        }

        @Override
        public XAResource resource() {
            return new SimulatedXaResource(name, this);
        }

        @Override
        public void close() {}
    }
}
