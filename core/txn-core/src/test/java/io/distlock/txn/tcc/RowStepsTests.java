package io.distlock.txn.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.jdbc.DatabaseLocation;
import io.distlock.txn.BranchId;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RowStepsTests {

    private static BranchDatabase database;

    private final FenceFixture fixture = new FenceFixture(database);
    private final BranchId branch = fixture.branch;
    private final RowSteps steps = fixture.steps;

    @BeforeAll
    static void create() throws Exception {
        database = BranchDatabase.h2();
    }

    @Test
    void stepThatKeepsLosingRacesFails() {
        AtomicInteger attempts = new AtomicInteger();

        assertThatThrownBy(() -> steps.step(connection -> {
                    assertThat(attempts.incrementAndGet()).isLessThanOrEqualTo(5);
                    throw new RowRaceException("lost");
                }))
                .isInstanceOf(LocalTransactionException.class);

        assertThat(attempts).hasValue(5);
    }

    @Test
    void guardPreventsTheCancel() throws Exception {
        fixture.put(BranchState.TRIED);

        assertThatThrownBy(() -> steps.beginCancel(branch, true, connection -> {
                    throw new SQLException("guarded");
                }))
                .hasMessage("guarded");

        assertThat(fixture.state()).contains(BranchState.TRIED);
    }

    @ParameterizedTest
    @CsvSource({"CONFIRMED, true", "TRIED, false"})
    void statusWaitsForTheStandbyOnlyToReportACommit(BranchState state, boolean waits) throws Exception {
        fixture.put(state);
        fixture.product = "PostgreSQL";

        assertThat(steps.status(branch)).isEqualTo(state.status());

        assertThat(fixture.statements.stream().anyMatch(sql -> sql.endsWith("FOR SHARE")))
                .isEqualTo(waits);
    }

    @Test
    void statusBeginsWithAStatementThatFailsOnAReplica() throws Exception {
        fixture.product = "PostgreSQL";

        steps.status(branch);

        assertThat(fixture.statements).startsWith("SET TRANSACTION READ WRITE");
    }

    @Test
    void wrongDatabaseCannotReportThatABranchIsAbsent() {
        RowSteps misrouted = new RowSteps(new WrongDatabase(), fixture.rows);

        assertThatThrownBy(() -> misrouted.status(branch)).hasMessage("wrong database");
        assertThatThrownBy(() -> misrouted.scanPrimary(connection -> List.of())).hasMessage("wrong database");
    }

    private final class WrongDatabase implements VerifiedTransactions {

        @Override
        public boolean hasFixedDatabase() {
            return true;
        }

        @Override
        public <T> T inTransaction(LocalWork<T> work) {
            throw new AssertionError("The verification would query before the check for a replica");
        }

        @Override
        public <T> T inUnverifiedTransaction(LocalWork<T> work) throws Exception {
            return fixture.inTransaction(work);
        }

        @Override
        public void verify(Connection connection, DatabaseLocation current) {
            throw new IllegalStateException("wrong database");
        }

        @Override
        public void verifySearchPath(Connection connection) {}
    }
}
