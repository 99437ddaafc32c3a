package io.distlock.txn.xa.joined.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.txn.LoggedProblems;
import io.distlock.txn.conflict.DatabaseWrites;
import io.distlock.txn.engine.AdoptingTransaction;
import io.distlock.txn.xa.JoinedPool;
import io.distlock.txn.xa.joined.JoinedRig;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class DependentCallCheckTests {

    @RegisterExtension
    final JoinedRig rig = new JoinedRig();

    @RegisterExtension
    final LoggedProblems logged = new LoggedProblems();

    private static final String READ = "SELECT amount FROM stock";

    private final DependentCallCheck check = new DependentCallCheck(rig.transaction(), JoinedPool::newTableConflicts);
    private final FakeHandle handle = new FakeHandle(rig.pool());

    @Test
    void joinedReadIsReportedOnlyIfTheCallHasWrittenToItsDatabase() throws SQLException {
        callWritesStockIn("elsewhere");
        handle.run(check, READ);
        assertThat(logged.all()).isEmpty();

        callWritesStockIn(rig.pool().database().location());
        handle.run(check, READ);

        assertThat(logged.of(CallProblem.DEPENDENT)).hasSize(1);
    }

    @Test
    void independentStatementIsReportedOnlyIfItReads() throws SQLException {
        callWritesStockIn(rig.pool().database().location());
        handle.joining = false;
        handle.run(check, "INSERT INTO stock VALUES (1)");
        assertThat(logged.all()).isEmpty();

        handle.run(check, READ);

        assertThat(logged.of(CallProblem.POSSIBLY_DEPENDENT)).hasSize(1);
    }

    @Test
    void isolatedReadAndReadAfterTheOutcomeAreNotReported() throws SQLException {
        callWritesStockIn(rig.pool().database().location());
        handle.joining = false;

        handle.isolated = true;
        handle.run(check, READ);
        handle.isolated = false;
        check.ending();
        handle.run(check, READ);

        assertThat(logged.all()).isEmpty();
    }

    private void callWritesStockIn(String database) {
        DatabaseWrites writes = ((AdoptingTransaction) rig.transaction()).writes();
        writes.initiate(new Lenient());
        DatabaseWrites.Write write =
                new DatabaseWrites.Write(database, "stock", "reserve", false, Optional.of(Set.of("stock/update")));
        writes.called(new DatabaseWrites.Summary(
                DatabaseWrites.Mode.WARN, List.of(write), Optional.empty(), List.of(), Optional.empty()));
    }

    private static final class Lenient implements DatabaseWrites.Policy {

        @Override
        public String service() {
            return "order";
        }

        @Override
        public boolean rejects() {
            return false;
        }
    }
}
