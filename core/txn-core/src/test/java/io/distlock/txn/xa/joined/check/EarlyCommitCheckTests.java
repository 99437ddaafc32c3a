package io.distlock.txn.xa.joined.check;

import static org.assertj.core.api.Assertions.assertThat;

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
    void scriptIsReportedOnlyIfItCommits() throws SQLException {
        handle.run(check, "DELETE FROM note WHERE name = '; COMMIT'");
        assertThat(logged.all()).isEmpty();

        handle.run(check, SCRIPT);

        assertThat(logged.of(JoinedProblem.COMMITTING_SCRIPT)).hasSize(1);
    }

    @Test
    void scriptIsNotReportedOutsideABranchOfPostgres() throws SQLException {
        handle.joining = false;
        handle.run(check, SCRIPT);
        handle.joining = true;
        handle.product = "MySQL";
        handle.run(check, SCRIPT);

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
