package io.distlock.txn.xa.joined.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.txn.LoggedProblems;
import io.distlock.txn.xa.joined.JoinedRig;
import io.distlock.txn.xa.joined.StatementObserver.End;
import io.distlock.txn.xa.joined.StatementObserver.SessionDifference;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SessionStateCheckTests {

    @RegisterExtension
    final JoinedRig rig = new JoinedRig();

    @RegisterExtension
    final LoggedProblems logged = new LoggedProblems();

    private final SessionStateCheck check = new SessionStateCheck(rig.problems(), () -> true);
    private final FakeHandle handle = new FakeHandle(rig.pool());

    @Test
    void releaseOfALockPreventsTheCommitOnlyAfterAWrite() throws SQLException {
        handle.branch.writes = 0;
        handle.run(check, "SELECT pg_advisory_unlock(1)");
        assertThat(logged.all()).isEmpty();

        handle.branch.writes = 1;
        handle.run(check, "SELECT pg_advisory_unlock(1)");

        assertThat(rig.transaction().rollbackCause()).hasValueSatisfying(cause -> assertThat(cause)
                .hasMessageContaining(JoinedProblem.SESSION_LOCK_RELEASED.tag()));
    }

    @Test
    void localSettingIsReportedOnlyInAutoCommitMode() throws SQLException {
        handle.autoCommit = false;
        handle.run(check, "SET LOCAL app.tenant = 'a'");
        assertThat(logged.all()).isEmpty();

        handle.autoCommit = true;
        handle.run(check, "SET LOCAL app.tenant = 'a'");

        assertThat(logged.of(JoinedProblem.LOCAL_SETTING_WITHOUT_TRANSACTION)).hasSize(1);
    }

    @Test
    void localSettingWhoseNameIsAParameterIsRejectedOnlyOnceItOutlastsItsTransaction() throws SQLException {
        handle.autoCommit = false;
        handle.run(check, "SELECT set_config('app.tenant', ?, true)");
        check.localEnding(handle, End.COMMIT);
        handle.run(check, "SELECT set_config(?, ?, true)");
        check.localEnding(handle, End.ROLLBACK);
        handle.run(check, "SELECT set_config(?, ?, true)");
        handle.run(check, "UPDATE counter SET amount = 1");
        check.localEnding(handle, End.COMMIT);
        handle.run(check, "INSERT INTO distlock_txn_branch VALUES (?)");
        new FakeHandle(rig.otherPool()).run(check, "SELECT amount FROM counter");

        assertThatThrownBy(() -> handle.run(check, "SELECT amount FROM counter"))
                .hasMessageContaining(JoinedProblem.HIDDEN_LOCAL_SETTING.tag());
    }

    @Test
    void temporaryTableIsReportedOnlyIfACommitWouldEmptyIt() throws SQLException {
        handle.run(check, "CREATE TEMP TABLE picked (id INT) ON COMMIT DROP");
        assertThat(logged.all()).isEmpty();

        handle.run(check, "CREATE TEMP TABLE picked (id INT) ON COMMIT DELETE ROWS");

        assertThat(logged.of(JoinedProblem.TEMPORARY_TABLE)).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"SET search_path = tenant, SELECT 1", "INSERT INTO counter VALUES (1), SELECT lastval()"})
    void sessionStateOfIndependentWorkIsRejectedOnlyIfAnotherHandleNeedsIt(String creating, String using)
            throws SQLException {
        SessionStateCheck inLocalTransaction = new SessionStateCheck(rig.problems(), () -> false);
        independent().run(inLocalTransaction, creating);
        independent().run(inLocalTransaction, using);
        FakeHandle kept = independent();
        kept.run(check, creating);
        kept.run(check, using);
        independent().run(check, "SELECT price_of(1)");

        independent().run(check, creating);

        assertThatThrownBy(() -> independent().run(check, using))
                .hasMessageContaining(JoinedProblem.SESSION_STATE_WITHOUT_TRANSACTION.tag());
    }

    @ParameterizedTest
    @CsvSource({"SET_AND_SET_LOCAL, SET_AND_SET_LOCAL", "STATE_SPLIT, SESSION_STATE_SPLIT"})
    void eachDifferenceHasItsProblem(SessionDifference difference, JoinedProblem problem) {
        check.sessionDiffers(difference);

        assertThat(logged.all()).singleElement().asString().contains(problem.tag());
    }

    @Test
    void schemaThatIsSelectedTwiceIsRejectedAtOnce() {
        assertThatThrownBy(() -> check.sessionDiffers(SessionDifference.SCHEMA_SELECTED_TWICE))
                .hasMessageContaining(JoinedProblem.SCHEMA_SELECTED_TWICE.tag());
    }

    private FakeHandle independent() {
        FakeHandle other = new FakeHandle(rig.pool());
        other.joining = false;
        return other;
    }
}
