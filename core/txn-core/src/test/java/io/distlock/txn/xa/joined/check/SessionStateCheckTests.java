package io.distlock.txn.xa.joined.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.txn.LoggedProblems;
import io.distlock.txn.xa.joined.JoinedRig;
import io.distlock.txn.xa.joined.StatementObserver.SessionDifference;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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
    void localSettingIsReportedIfItsNameIsAParameter() throws SQLException {
        handle.autoCommit = false;
        handle.run(check, "SELECT set_config('app.tenant', ?, true)");
        assertThat(logged.all()).isEmpty();

        handle.run(check, "SELECT set_config(?, ?, true)");

        assertThat(logged.of(JoinedProblem.HIDDEN_LOCAL_SETTING)).hasSize(1);
    }

    @Test
    void temporaryTableIsReportedOnlyIfACommitWouldEmptyIt() throws SQLException {
        handle.run(check, "CREATE TEMP TABLE picked (id INT) ON COMMIT DROP");
        assertThat(logged.all()).isEmpty();

        handle.run(check, "CREATE TEMP TABLE picked (id INT) ON COMMIT DELETE ROWS");

        assertThat(logged.of(JoinedProblem.TEMPORARY_TABLE)).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"SET search_path = tenant", "SELECT lastval()"})
    void sessionStateOfIndependentWorkIsReportedOnlyWithoutALocalTransaction(String sql) throws SQLException {
        handle.joining = false;
        handle.run(new SessionStateCheck(rig.problems(), () -> false), sql);
        handle.run(check, "SELECT price_of(1)");
        assertThat(logged.all()).isEmpty();

        handle.run(check, sql);

        assertThat(logged.of(JoinedProblem.SESSION_STATE_WITHOUT_TRANSACTION)).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "SET_AND_SET_LOCAL, SET_AND_SET_LOCAL",
        "SCHEMA_SELECTED_TWICE, SCHEMA_SELECTED_TWICE",
        "STATE_SPLIT, SESSION_STATE_SPLIT"
    })
    void eachDifferenceHasItsProblem(SessionDifference difference, JoinedProblem problem) {
        check.sessionDiffers(difference);

        assertThat(logged.of(problem)).hasSize(1);
    }
}
