package io.distlock.txn.tcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.DatabaseUrl;
import io.distlock.txn.AbsentStandby;
import io.distlock.txn.AbsentStandby.Interruption;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionCoordinator.Scope;
import io.distlock.txn.spi.TransactionParticipant;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A confirm that the synchronous standby lacks is visible on the primary, and must not be acknowledged. */
class UnreplicatedConfirmIT {

    private static AbsentStandby primary;
    private static BranchDatabase database;

    @BeforeAll
    static void start() throws Exception {
        primary = new AbsentStandby();
        database = BranchDatabase.create(primary.acknowledged(), "postgresql");
    }

    @AfterAll
    static void stop() {
        primary.close();
    }

    @ParameterizedTest
    @CsvSource({"LOCAL_TX, CANCEL", "LOCAL_TX, TERMINATE", "INTENT, CANCEL", "INTENT, TERMINATE"})
    void interruptedConfirmIsAcknowledgedOnlyWithTheStandby(Fence fence, Interruption interruption) throws Exception {
        TccBean acknowledged = instance(fence, primary.acknowledged());
        TransactionParticipant waiting =
                instance(fence, primary.waiting()).participants().get(0);
        BranchId branch = new BranchId(new FakeTransaction().id(), "1.7.1", waiting.name());
        FakeCoordinator coordinator = new FakeCoordinator();
        try (Scope scope = coordinator.bind(FakeTransaction.of(branch))) {
            var unused = acknowledged.proxy(Ledger.class, coordinator).post("entry");
        }

        primary.assertNotConfirmed(interruption, () -> waiting.commit(branch));

        assertThat(database.stateOf(branch)).contains(BranchState.CONFIRMED);
        primary.assertNotConfirmed(interruption, () -> waiting.commit(branch));
        primary.assertNotConfirmed(interruption, () -> waiting.below(branch.transaction(), "1.7"));
        primary.assertNotConfirmed(interruption, () -> waiting.status(branch));
        acknowledged.participants().get(0).commit(branch);
    }

    @Test
    void primaryThatIsReadOnlyByDefaultListsItsBranches() throws Exception {
        DataSource fenced = DatabaseUrl.dataSource(primary.waitingUrlWith("default_transaction_read_only=on"));

        assertThat(instance(Fence.LOCAL_TX, fenced).participants().get(0).inDoubt(10))
                .isEmpty();
    }

    private static TccBean instance(Fence fence, DataSource dataSource) {
        return TccBean.of(
                fence == Fence.LOCAL_TX ? new LocalLedger() : new ExternalLedger(),
                new JdbcLocalTransactions(dataSource));
    }

    @TccParticipant("local")
    static class LocalLedger implements Ledger {

        @Try
        @Override
        public String post(String entry) {
            return entry;
        }

        @Confirm
        public void confirm(String entry) {}

        @Cancel
        public void cancel(String entry) {}
    }

    @TccParticipant(name = "external", fence = Fence.INTENT)
    static final class ExternalLedger extends LocalLedger {}
}
