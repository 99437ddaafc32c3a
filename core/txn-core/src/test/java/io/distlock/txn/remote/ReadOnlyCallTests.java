package io.distlock.txn.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.txn.Outcome;
import io.distlock.txn.Transaction;
import io.distlock.txn.engine.ParticipantCalls;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.DecisionRecord;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Calls that only read use up neither branches nor the length of branch numbers. */
class ReadOnlyCallTests {

    private final Services services = new Services();
    // Not the shared threads, which the initiator's commands can all occupy.
    private final ExecutorService threads = Executors.newFixedThreadPool(2);
    private final ParticipantCalls calls = new ParticipantCalls(
            List.of(services.stock, services.remote("inventory")), threads, services.timer, TestTimeout.LIMIT);
    private final RemoteBranches inventory = services.service("inventory", calls, 22);
    private final Transaction transaction = services.begin();

    @AfterEach
    void close() {
        services.close();
        threads.shutdownNow();
    }

    @Test
    void lookupsAtEveryDepthLeaveRoomForAThirdLevelWrite() {
        lookUp(transaction, 200);
        call(transaction, first -> {
            lookUp(first, 200);
            call(first, second -> {
                lookUp(second, 200);
                call(second, Services::reserve);
            });
        });

        assertThat(transaction.commit()).isInstanceOf(Outcome.Committed.class);
        assertThat(services.stock.branches.values()).containsExactly(BranchStatus.COMMITTED);
        assertThat(services.sent).hasSize(1);
    }

    @Test
    void onlyWritingCallsReachTheLimit() {
        services.addresses.put("inventory", inventory);
        for (int i = 0; i < DecisionRecord.BRANCHES_MAX; i++) {
            lookUp(transaction, 2);
            call(transaction, Services::reserve);
        }

        assertThatIllegalStateException()
                .isThrownBy(this::open)
                .withMessageContainingAll(TransactionProblem.TOO_MANY_BRANCHES.tag(), "64 branches");
        assertThat(transaction.commit()).isInstanceOf(Outcome.Committed.class);
        assertThat(services.stock.branches.values()).hasSize(64).containsOnly(BranchStatus.COMMITTED);
    }

    @Test
    void overlappingLookupsKeepNumbersShort() {
        OutgoingCall earlier = open();
        for (int i = 0; i < 200; i++) {
            OutgoingCall later = open();
            respond(earlier, ReadOnlyCallTests::readOnly);
            earlier = later;
        }

        assertThat(earlier.branch().branch()).hasSize(1);
    }

    @Test
    void numberBelowACompletedWriteIsNotReused() {
        OutgoingCall lookup = open();
        OutgoingCall write = open();
        respond(write, Services::reserve);
        respond(lookup, ReadOnlyCallTests::readOnly);

        assertThat(open().branch().isAfter(write.branch())).isTrue();
    }

    @Test
    void failedLookupRollsBackDespiteALateResponse() {
        OutgoingCall lookup = open();
        lookup.failed(new IllegalStateException("timeout"));
        respond(lookup, ReadOnlyCallTests::readOnly);

        transaction.rollback();
        Services.await(transaction.completion());

        assertThat(services.sent).singleElement().asString().endsWith("/1/rollback");
    }

    @Test
    void duplicateOfALookupDoesNotCommitWithTheCallThatReusesItsNumber() {
        OutgoingCall lookup = open();
        respond(lookup, ReadOnlyCallTests::readOnly);
        Services.deliver(lookup, services.otherInventory, Services::reserve);
        var duplicate = services.stock.branches.keySet().iterator().next();
        OutgoingCall write = open();
        respond(write, Services::reserve);

        assertThat(transaction.commit()).isInstanceOf(Outcome.Committed.class);

        assertThat(write.branch()).isEqualTo(lookup.branch());
        assertThat(services.stock.branches).containsValue(BranchStatus.COMMITTED);
        // A commit does not wait for the rollback of other deliveries.
        await().atMost(TestTimeout.LIMIT).untilAsserted(() -> assertThat(services.stock.branches)
                .containsEntry(duplicate, BranchStatus.ROLLED_BACK));
    }

    private OutgoingCall open() {
        return services.outgoing.open(transaction, "inventory");
    }

    private void respond(OutgoingCall call, Consumer<Transaction> work) {
        call.answered(List.of(Services.deliver(call, inventory, work)), List.of(), () -> "it responded");
    }

    private void call(Transaction caller, Consumer<Transaction> work) {
        services.call(caller, "inventory", inventory, work);
    }

    private void lookUp(Transaction caller, int times) {
        for (int i = 0; i < times; i++) {
            call(caller, ReadOnlyCallTests::readOnly);
        }
    }

    private static void readOnly(Transaction work) {}
}
