package io.distlock.txn.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.BranchId;
import io.distlock.txn.Outcome;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionId;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.engine.BranchCalls;
import io.distlock.txn.engine.FakeParticipant;
import io.distlock.txn.engine.ReplicaException;
import io.distlock.txn.engine.SubordinateTransaction;
import io.distlock.txn.remote.BranchCommand.Kind;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.spi.TransactionParticipant;
import io.distlock.txn.spi.Vote;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Votes of an instance with several stores, one of which leads to a replica. */
class ReplicaVoteTests {

    private static final TransactionId TRANSACTION = new TransactionId("00000000000000c0", "00000000000000c1", 1);

    private final Services services = new Services();
    private final Database archive = new Database();

    @AfterEach
    void close() {
        services.close();
    }

    @Test
    void callThatPreparesOnAPrimaryWhichItsVoteOmitsRollsBack() {
        archive.isReplica = true;

        Outcome outcome = call(work -> {
            archive.isReplica = false;
            work.enlist("archive");
            work.enlist("stock");
            services.call(work, "payment", services.payment, payment -> payment.enlist("ledger"));
        });

        assertThat(outcome).isInstanceOf(Outcome.RolledBack.class);
        assertThat(List.of(archive.state, services.stock, services.ledger))
                .allSatisfy(store -> assertThat(store.branches.values()).containsExactly(BranchStatus.ROLLED_BACK));
    }

    @Test
    void promotionOfAnUnusedStoreDoesNotAffectACall() {
        archive.isReplica = true;

        Outcome outcome = call(work -> {
            archive.isReplica = false;
            work.enlist("stock");
        });

        assertThat(outcome).isInstanceOf(Outcome.Committed.class);
    }

    @Test
    void callRollsBackAlsoIfTheStoreLeadsToAReplicaAgainAfterItsPrepare() {
        archive.isReplica = true;

        assertThat(call(work -> work.enlist("archive"))).isInstanceOf(Outcome.RolledBack.class);
    }

    @Test
    void voteFromBeforeAPromotionIsRecognizedAfterIt() {
        String fingerprint = new Stores(List.of("a", "b (replica)")).fingerprint();

        assertThat(new Stores(List.of("a", "b")).include(fingerprint)).isTrue();
        assertThat(new Stores(List.of("a (replica)", "b")).include(fingerprint)).isFalse();
    }

    @Test
    void anyNumberOfReplicasIsRecognized() {
        Stores stores = new Stores(List.of("a", "b (replica)", "c (replica)", "d (replica)", "e (replica)"));

        assertThat(stores.include(stores.fingerprint())).isTrue();
    }

    @Test
    void voteForALostDeliveryDoesNotAcknowledgeAStoreCheckFromAReplica() {
        String call = "1.1111111.1.2222222.1";
        BranchCalls calls = services.calls(services.stock, archive);
        String check = BranchNumber.storeCheck(call, Stores.of(calls).fingerprint());
        IncomingCalls incoming = new IncomingCalls(RemoteOptions.of("inventory"));
        BranchId lost = new BranchId(TRANSACTION, call + ".3333333", "http:inventory");
        incoming.end(
                new SubordinateTransaction(lost, check, TransactionOptions.of("call"), calls, () -> 0), 0, List.of());
        archive.state.prepareFor(new BranchId(TRANSACTION, call + ".4444444.1", "archive"));
        archive.isReplica = true;

        BranchOutcome outcome = Services.await(new BranchOrders(calls, incoming, () -> 0)
                .carryOut(new BranchCommand(
                        Kind.COMMIT, TRANSACTION, check, "inventory", Instant.EPOCH, "A".repeat(22))));

        assertThat(outcome).isEqualTo(BranchOutcome.UNFINISHED);
    }

    private Outcome call(Consumer<Transaction> work) {
        RemoteBranches inventory =
                services.service("inventory", services.calls(services.stock, archive, services.remote("payment")), 21);
        services.addresses.put("inventory", inventory);
        Transaction transaction = services.begin();
        services.call(transaction, "inventory", inventory, work);
        return transaction.commit();
    }

    private static final class Database implements TransactionParticipant {

        private static final String REPLICA = "archive (replica)";

        final FakeParticipant state = new FakeParticipant("archive");
        volatile boolean isReplica;

        @Override
        public String name() {
            return state.name();
        }

        @Override
        public Optional<String> storeIdentity() {
            return Optional.of(isReplica ? REPLICA : name());
        }

        @Override
        public Vote prepare(BranchId branch) throws InterruptedException {
            return state.prepare(branch);
        }

        @Override
        public void commit(BranchId branch) {
            state.commit(branch);
        }

        @Override
        public void rollback(BranchId branch) {
            state.rollback(branch);
        }

        @Override
        public BranchStatus status(BranchId branch) {
            return state.status(branch);
        }

        @Override
        public List<InDoubtBranch> inDoubt(int limit) {
            if (isReplica) {
                throw new ReplicaException("Leads to a replica", REPLICA);
            }
            return state.inDoubt(limit);
        }
    }
}
