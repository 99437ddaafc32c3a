package io.distlock.txn.xa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.distlock.devservers.TestTimeout;
import io.distlock.txn.BranchId;
import io.distlock.txn.HeuristicOutcome;
import io.distlock.txn.Outcome;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionId;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.engine.ProtocolProbe;
import io.distlock.txn.engine.SubordinateTransaction;
import io.distlock.txn.log.memory.MemoryDecisionLog;
import io.distlock.txn.log.memory.MemoryDecisions;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.Incarnation;
import jakarta.transaction.HeuristicMixedException;
import jakarta.transaction.RollbackException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.SplittableRandom;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What becomes of a transaction when a resource answers otherwise than it was asked to. */
class XaAnswersTests {

    private final FakeResource orders = new FakeResource();
    private final FakeResource billing = new FakeResource();
    private final XaParticipant ordersParticipant = participant("orders", orders);
    private final XaParticipant billingParticipant = participant("billing", billing);
    private final MemoryDecisions decisions = new MemoryDecisions(new SplittableRandom(7));
    private final MemoryDecisionLog log = new MemoryDecisionLog(decisions, "test", InstantSource.system());
    private Runnable afterDecision = () -> {};
    private final XaRig rig =
            XaRig.withoutOtherProcesses(log, List.of(ordersParticipant, billingParticipant), (point, transaction) -> {
                if (point == ProtocolProbe.Point.AFTER_DECISION) {
                    afterDecision.run();
                }
            });

    @AfterEach
    void close() {
        rig.close();
        assertThat(ordersParticipant.liveBranches()).isZero();
        assertThat(billingParticipant.liveBranches()).isZero();
    }

    @Test
    void twoResourcesArePreparedAndCommitted() throws Exception {
        beginWithBoth();

        rig.manager.commit();

        assertThat(orders.calls).containsExactly("start", "end", "prepare", "commit");
        assertThat(billing.calls).containsExactly("start", "end", "prepare", "commit");
        assertThat(rig.manager.openTransactions()).isZero();
    }

    @Test
    void onlyResourceIsCommittedInOnePhase() throws Exception {
        begin(ordersParticipant, orders);

        rig.manager.commit();

        assertThat(orders.calls).containsExactly("start", "end", "commit one phase");
    }

    @Test
    void branchesOfADeadCoordinatorRollBackWithOneListingForAllOfThem() {
        Incarnation dead = decisions.open("dead", Instant.EPOCH);
        decisions.fence(dead.id());
        for (int number = 1; number <= 20; number++) {
            orders.prepared.add(
                    BranchXid.of(new BranchId(new TransactionId(dead.log(), dead.id(), number), "1", "orders")));
        }

        rig.recover();

        assertThat(orders.prepared).isEmpty();
        assertThat(orders.listings).hasValue(1);
    }

    @Test
    void resourceIsToldHowLongTheTransactionMayTake() throws Exception {
        rig.manager.setTransactionTimeout(7200);
        begin(ordersParticipant, orders);

        assertThat(orders.timeoutSeconds).isBetween(7000, 7201);

        rig.manager.rollback();
    }

    @Test
    void resourceThatRefusesTheEndOfTheWorkIsToldToRollBack() throws Exception {
        orders.answering("end", XAException.XA_RBTIMEOUT);
        begin(ordersParticipant, orders);

        assertThatExceptionOfType(RollbackException.class)
                .isThrownBy(rig.manager::commit)
                .withMessageContaining("XA_RBTIMEOUT");

        assertThat(orders.calls).containsExactly("start", "end", "rollback");
    }

    @Test
    void onlyResourceThatDidNotAnswerToTheEndOfTheWorkHasNotCommitted() throws Exception {
        orders.answering("end", XAException.XAER_RMFAIL);
        begin(ordersParticipant, orders);

        assertThatExceptionOfType(RollbackException.class)
                .isThrownBy(rig.manager::commit)
                .withMessageContaining("XAER_RMFAIL");
    }

    @Test
    void readersHaveNoSecondPhase() throws Exception {
        orders.answering("prepare", XAResource.XA_RDONLY);
        beginWithBoth();

        rig.manager.commit();

        assertThat(orders.calls).containsExactly("start", "end", "prepare");
        assertThat(billing.calls).endsWith("commit");
    }

    @Test
    void resourceThatRolledBackInsteadOfPreparingIsTheCause() throws Exception {
        orders.answering("prepare", XAException.XA_RBINTEGRITY);
        beginWithBoth();

        RollbackException thrown = catchThrowableOfType(RollbackException.class, rig.manager::commit);

        assertThat(thrown).hasCauseInstanceOf(XaError.class).hasMessageContaining("XA_RBINTEGRITY");
        assertThat(billing.calls).endsWith("rollback");
        assertThat(orders.calls).doesNotContain("rollback");
    }

    @Test
    void resourceThatDidNotAnswerToPrepareIsRolledBackElsewhere() throws Exception {
        orders.answering("prepare", XAException.XAER_RMFAIL);
        beginWithBoth();

        assertThatExceptionOfType(RollbackException.class).isThrownBy(rig.manager::commit);

        assertThat(orders.calls).endsWith("rollback");
    }

    @ParameterizedTest
    @ValueSource(ints = {XAException.XAER_RMFAIL, XAException.XAER_RMERR, XAException.XA_RETRY})
    void commitIsRepeatedUntilItIsAcknowledged(int code) throws Exception {
        orders.answering("commit", code);
        Transaction transaction = beginWithBoth();
        transaction.completion();

        Thread mending = new Thread(() -> {
            Awaitility.await().atMost(TestTimeout.LIMIT).until(() -> count("commit") >= 3);
            orders.answering("commit", 0);
        });
        mending.start();
        rig.manager.commit();
        mending.join();

        assertThat(orders.prepared).isEmpty();
        assertThat(orders.calls).endsWith("commit");
    }

    @Test
    void committedByAnotherInstanceIsCommitted() throws Exception {
        Transaction transaction = beginWithBoth();
        afterDecision = () -> {
            decisions.fence(transaction.id().incarnation());
            orders.prepared.clear();
        };

        rig.manager.commit();

        assertThat(transaction.completion().toCompletableFuture().join()).isInstanceOf(Outcome.Committed.class);
    }

    @Test
    void preparedBranchThatSomebodyEndedByHandIsAHazard() throws Exception {
        Transaction transaction = beginWithBoth();
        afterDecision = orders.prepared::clear;

        assertThatExceptionOfType(HeuristicMixedException.class)
                .isThrownBy(rig.manager::commit)
                .withMessageContaining("completed manually");

        assertThat(billing.prepared).isEmpty();
        assertHazard(transaction);
    }

    @Test
    void preparedBranchThatSomebodyEndedByHandIsAHazardAlsoWhereTheOthersRollBack() throws Exception {
        billing.answering("prepare", XAException.XA_RBDEADLOCK);
        Transaction transaction = beginWithBoth();
        billing.beforeAnswerTo("prepare", () -> {
            Awaitility.await().atMost(TestTimeout.LIMIT).until(() -> !orders.prepared.isEmpty());
            orders.prepared.clear();
            orders.answering("rollback", XAException.XAER_NOTA);
        });

        assertThatExceptionOfType(HeuristicMixedException.class).isThrownBy(rig.manager::commit);

        assertHazard(transaction);
    }

    @Test
    void branchThatIsGoneAfterItsResourceGaveItUpIsAHazard() throws Exception {
        orders.answering("commit", XAException.XAER_RMERR);
        Transaction transaction = beginWithBoth();
        afterDecision = () -> orders.beforeAnswerTo("commit", () -> {
            if (count("commit") == 2) {
                orders.prepared.clear();
                orders.answering("commit", 0);
            }
        });

        assertThatExceptionOfType(HeuristicMixedException.class)
                .isThrownBy(rig.manager::commit)
                .withMessageContaining("cannot commit");

        assertHazard(transaction);
    }

    private void assertHazard(Transaction transaction) {
        assertThat(decisions.read(transaction.id()).orElseThrow().heuristics())
                .singleElement()
                .satisfies(heuristic -> assertThat(heuristic.outcome()).isEqualTo(HeuristicOutcome.HAZARD));
    }

    @Test
    void branchThatIsStillListedHasNotCommitted() throws Exception {
        Transaction transaction = beginWithBoth();
        BranchId branch = new BranchId(transaction.id(), "1", "orders");
        ordersParticipant.prepare(branch);
        orders.answering("commit", XAException.XAER_NOTA);

        XaError refused = catchThrowableOfType(XaError.class, () -> ordersParticipant.commit(branch));

        assertThat(refused.code()).isEqualTo(XAException.XAER_NOTA);
        assertThat(ordersParticipant.status(branch)).isEqualTo(BranchStatus.PREPARED);
        orders.answering("commit", 0);
        rig.manager.commit();
    }

    @Test
    void branchThatIsStillListedHasNotRolledBack() {
        BranchId branch = new BranchId(new TransactionId("00000000000000a0", "00000000000000b0", 1), "1", "orders");
        orders.prepared.add(BranchXid.of(branch));
        orders.answering("rollback", XAException.XAER_NOTA);

        assertThatExceptionOfType(XaError.class).isThrownBy(() -> ordersParticipant.rollback(branch));
    }

    @Test
    void connectionFailureReportedAsResourceErrorIsAHazard() throws Exception {
        orders.answering("commit one phase", XAException.XAER_RMERR);
        orders.cause = new SQLException("Connection is broken", "08006");
        Transaction transaction = begin(ordersParticipant, orders);

        assertThatExceptionOfType(HeuristicMixedException.class).isThrownBy(rig.manager::commit);

        assertHazard(transaction);
    }

    @Test
    void heuristicCommitAgreesWithCommitAndIsForgotten() throws Exception {
        orders.answering("commit", XAException.XA_HEURCOM);
        Transaction transaction = beginWithBoth();

        rig.manager.commit();

        assertThat(transaction.completion().toCompletableFuture().join()).isInstanceOf(Outcome.Committed.class);
        assertThat(orders.calls).endsWith("forget");
    }

    @Test
    void heuristicRollbackIsTheCallersAndIsForgottenOnceTheLogHasIt() throws Exception {
        orders.answering("commit", XAException.XA_HEURRB);
        beginWithBoth();

        assertThatExceptionOfType(HeuristicMixedException.class)
                .isThrownBy(rig.manager::commit)
                .withMessageContaining("ROLLED_BACK");

        assertThat(orders.calls).doesNotContain("forget");
        rig.recover();
        assertThat(orders.calls).contains("forget");
    }

    @ParameterizedTest
    @ValueSource(
            ints = {XAException.XA_RBDEADLOCK, XAException.XAER_RMERR, XAException.XAER_NOTA, XAException.XA_HEURRB})
    void onlyResourceThatRolledBackInsteadIsTheCause(int code) throws Exception {
        orders.answering("commit one phase", code);
        begin(ordersParticipant, orders);

        RollbackException thrown = catchThrowableOfType(RollbackException.class, rig.manager::commit);

        assertThat(thrown).hasCauseInstanceOf(XaError.class).hasMessageContaining(XaError.name(code));
    }

    @Test
    void onlyResourceThatDidNotAnswerIsAHazardForEver() throws Exception {
        orders.answering("commit one phase", XAException.XAER_RMFAIL);
        Transaction transaction = begin(ordersParticipant, orders);

        assertThatExceptionOfType(HeuristicMixedException.class).isThrownBy(rig.manager::commit);

        assertHazard(transaction);
    }

    @Test
    void rollbackOfWhatIsNotThereIsDone() throws Exception {
        orders.answering("rollback", XAException.XAER_NOTA);
        Transaction transaction = beginWithBoth();

        rig.manager.rollback();

        assertThat(transaction.completion().toCompletableFuture().join()).isInstanceOf(Outcome.RolledBack.class);
    }

    @Test
    void preparedBranchWithoutACoordinatorAsksTheLog() throws Exception {
        Xid orphan = BranchXid.of(new BranchId(
                new io.distlock.txn.TransactionId(
                        log.incarnation().toCompletableFuture().join().log(), "00000000000000b0", 1),
                "1",
                "orders"));
        orders.prepared.add(orphan);

        rig.recover();

        assertThat(orders.prepared).isEmpty();
        assertThat(orders.calls).containsExactly("rollback");
    }

    @Test
    void branchesOfOtherLogsAndManagersAreLeftAlone() throws Exception {
        Xid otherLog = BranchXid.of(new BranchId(
                new io.distlock.txn.TransactionId("00000000000000a0", "00000000000000b0", 1), "1", "orders"));
        Xid otherResource = BranchXid.of(new BranchId(
                new io.distlock.txn.TransactionId(
                        log.incarnation().toCompletableFuture().join().log(), "00000000000000b0", 1),
                "1",
                "billing"));
        orders.prepared.add(otherLog);
        orders.prepared.add(otherResource);

        assertThat(rig.recover().foreignBranches()).isEqualTo(1);

        assertThat(orders.prepared).containsExactlyInAnyOrder(otherLog, otherResource);
    }

    @Test
    void voteForAnotherServiceKeepsItsSessionUntilAnyInstanceHasFinishedIt() throws Exception {
        SubordinateTransaction part = new SubordinateTransaction(
                new BranchId(new io.distlock.txn.TransactionId("00000000000000a0", "00000000000000b0", 1), "3", "shop"),
                participant -> "3",
                TransactionOptions.of("call"),
                rig.calls,
                System::nanoTime);
        rig.manager.of(part).enlistResource(new NamedXaResource(ordersParticipant, orders));
        part.finish().toCompletableFuture().join();
        ordersParticipant.inDoubt(10);
        assertThat(ordersParticipant.liveBranches()).isEqualTo(1);

        orders.prepared.clear();
        ordersParticipant.inDoubt(10);

        assertThat(ordersParticipant.liveBranches()).isZero();
    }

    @Test
    void sessionsForRecoveryAreFewAndClosed() throws Exception {
        for (int i = 0; i < 5; i++) {
            rig.recover();
        }
        assertThat(ordersParticipant.ownSessions()).isEqualTo(1);

        ordersParticipant.close();

        assertThat(ordersParticipant.ownSessions()).isZero();
    }

    private Transaction beginWithBoth() throws Exception {
        Transaction transaction = begin(ordersParticipant, orders);
        rig.manager.getTransaction().enlistResource(new NamedXaResource(billingParticipant, billing));
        return transaction;
    }

    private Transaction begin(XaParticipant participant, FakeResource resource) throws Exception {
        rig.manager.begin();
        rig.manager.getTransaction().enlistResource(new NamedXaResource(participant, resource));
        return rig.manager.getTransaction().transaction();
    }

    private long count(String call) {
        synchronized (orders.calls) {
            return orders.calls.stream().filter(call::equals).count();
        }
    }

    static XaParticipant participant(String name, FakeResource resource) {
        return new XaParticipant(
                name,
                () -> new XaSource.Session() {

                    @Override
                    public XAResource resource() {
                        return resource.session();
                    }

                    @Override
                    public void close() {}
                },
                XaOptions.defaults().withIdleTimeout(Duration.ofMinutes(1)),
                System::nanoTime);
    }
}
