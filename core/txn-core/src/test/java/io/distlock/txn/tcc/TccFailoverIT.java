package io.distlock.txn.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.ReplicatedDatabase;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionCoordinator.Scope;
import io.distlock.txn.spi.TransactionParticipant;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("failover")
class TccFailoverIT {

    private static final String ON_REPLICA = "(?s).*(during recovery|read-only replica).*";

    @Test
    void standbyThatLacksATryDoesNotReportItsAbsence() throws Exception {
        try (ReplicatedDatabase database = ReplicatedDatabase.asynchronous()) {
            BranchDatabase.create(
                    database.writable().dataSource(), DatabaseServer.isPostgres() ? "postgresql" : "mysql");
            database.awaitStandby();
            database.cutReplication(); // stands for a standby that has received the try, but not applied it
            TccBean bean = TccBean.of(
                    new UnreplicatedConfirmIT.LocalLedger(),
                    new JdbcLocalTransactions(DatabaseUrl.dataSource(database.jdbcUrl())));
            TransactionParticipant participant = bean.participants().get(0);
            BranchId branch = new BranchId(new FakeTransaction().id(), "1.7.1", participant.name());
            FakeCoordinator coordinator = new FakeCoordinator();
            try (Scope scope = coordinator.bind(FakeTransaction.of(branch))) {
                var unused = bean.proxy(Ledger.class, coordinator).post("entry");
            }
            assertThat(participant.inDoubt(10)).hasSize(1);

            database.routeToStandby();

            String log = branch.transaction().log();
            assertThatException()
                    .isThrownBy(() -> participant.below(branch.transaction(), "1.7"))
                    .withMessageMatching(ON_REPLICA);
            assertThatException().isThrownBy(() -> participant.inDoubt(10)).withMessageMatching(ON_REPLICA);
            assertThatException()
                    .isThrownBy(() -> participant.inDoubt(log, Optional.empty(), 10))
                    .withMessageMatching(ON_REPLICA);
            assertThatException().isThrownBy(() -> participant.status(branch)).withMessageMatching(ON_REPLICA);
        }
    }
}
