package io.distlock.txn.xa.joined.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.txn.LoggedProblems;
import io.distlock.txn.xa.joined.JoinedRig;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class EarlyCommitCheckTests {

    @RegisterExtension
    final JoinedRig rig = new JoinedRig();

    @RegisterExtension
    final LoggedProblems logged = new LoggedProblems();

    private static final String SCRIPT = "DELETE FROM note; COMMIT";

    private final EarlyCommitCheck check = new EarlyCommitCheck(rig.problems(), "Transaction 'order'");
    private final FakeHandle handle = new FakeHandle(rig.pool());

    @Test
    void scriptIsRejectedOnlyIfItCommits() throws SQLException {
        handle.run(check, "DELETE FROM note WHERE name = '; COMMIT'");

        assertThatThrownBy(() -> handle.run(check, SCRIPT)).hasMessageContaining(JoinedProblem.COMMITTING_SCRIPT.tag());
    }

    @Test
    void ddlIsRejectedOnlyOnMySql() throws SQLException {
        handle.run(check, "TRUNCATE note");
        handle.product = "MySQL";

        assertThatThrownBy(() -> handle.run(check, "TRUNCATE note"))
                .isInstanceOf(SQLException.class)
                .hasMessageContaining(JoinedProblem.STATEMENT_REJECTED.tag());
    }

    @Test
    void endCommitsOnlyOnPostgres() throws SQLException {
        String block = "BEGIN DELETE FROM note; END;";
        handle.product = "MariaDB";
        handle.run(check, block);
        handle.product = "PostgreSQL";

        assertThatThrownBy(() -> handle.run(check, block)).hasMessageContaining(JoinedProblem.COMMITTING_SCRIPT.tag());
    }

    @Test
    void independentWorkMayCommit() throws SQLException {
        handle.joining = false;
        handle.product = "MySQL";

        handle.run(check, SCRIPT);
        handle.run(check, "TRUNCATE note");

        assertThat(logged.all()).isEmpty();
    }

    @Test
    void rollbackIsReportedOnlyIfTheApplicationHasEndedTheTransaction() {
        check.beforeRollback(handle.branch);
        assertThat(logged.all()).isEmpty();

        handle.branch.endedByApplication = true;
        check.beforeRollback(handle.branch);

        assertThat(logged.of(JoinedProblem.COMMITTED_EARLY)).hasSize(1);
    }
}
