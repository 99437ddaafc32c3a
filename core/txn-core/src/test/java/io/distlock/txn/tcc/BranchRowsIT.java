package io.distlock.txn.tcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.PostgresServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import org.junit.jupiter.api.Test;

/** How PostgreSQL executes the statements on one branch row. */
class BranchRowsIT {

    private final BranchRows rows = new BranchRows(TestTimeout.LIMIT);
    private final BranchId branch =
            new BranchId(new TransactionId("00000000000000a1", "00000000000000b2", 1), "1", "stock");

    @Test
    void rowIsFoundByItsKeyAndNotAmongAllRowsOfItsState() throws Exception {
        try (PostgresServer postgres = PostgresServer.start();
                Connection connection = BranchDatabase.create(postgres.dataSource(), "postgresql")
                        .dataSource()
                        .getConnection();
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            BranchRow tried = new BranchRow(BranchState.TRIED, "first");
            rows.insert(connection, branch, tried);

            assertThat(rows.enteredAt(connection, branch, BranchState.TRIED)).isPresent();
            assertThat(rows.replaceArguments(connection, branch, tried, "second"))
                    .isTrue();
            rows.move(connection, branch, BranchState.TRIED, BranchState.CONFIRMED);

            try (ResultSet scans =
                    statement.executeQuery("SELECT pg_stat_get_xact_numscans('distlock_txn_branch_state'::regclass)")) {
                assertThat(scans.next()).isTrue();
                assertThat(scans.getLong(1)).isZero();
            }
        }
    }
}
