package io.distlock.txn.xa.joined.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.txn.LoggedProblems;
import io.distlock.txn.xa.joined.JoinedRig;
import io.distlock.txn.xa.joined.StatementObserver.End;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class MissedWritesCheckTests {

    @RegisterExtension
    final JoinedRig rig = new JoinedRig();

    @RegisterExtension
    final LoggedProblems logged = new LoggedProblems();

    private static final String WRITE = "UPDATE stock SET amount = 1";
    private static final String READ = "SELECT amount FROM stock";

    private final MissedWritesCheck check = new MissedWritesCheck(rig.problems());
    private final FakeHandle first = new FakeHandle(rig.pool());
    private final FakeHandle second = new FakeHandle(rig.pool());

    @Test
    void independentReadIsReportedOnlyForAWrittenTable() throws SQLException {
        first.run(check, WRITE);
        second.joining = false;
        second.run(check, "SELECT name FROM note");
        second.run(check, "INSERT INTO stock VALUES (1)");
        assertThat(logged.all()).isEmpty();

        second.run(check, READ);

        assertThat(logged.of(JoinedProblem.INDEPENDENT_READ)).hasSize(1);
    }

    @Test
    void writeThatWasRolledBackCannotBeMissed() throws SQLException {
        first.autoCommit = false;
        second.joining = false;
        first.run(check, WRITE);
        check.localEnding(first, End.ROLLBACK);
        second.run(check, READ);
        assertThat(logged.all()).isEmpty();

        first.run(check, WRITE);
        check.localEnding(first, End.COMMIT);
        second.run(check, READ);

        assertThat(logged.of(JoinedProblem.INDEPENDENT_READ)).hasSize(1);
    }

    @Test
    void readAfterTheOutcomeIsNotReported() throws SQLException {
        first.run(check, WRITE);
        check.ending();
        second.joining = false;

        second.run(check, READ);

        assertThat(logged.all()).isEmpty();
    }

    @Test
    void readIsReportedOnlyThroughAnotherPool() throws SQLException {
        first.run(check, WRITE);
        second.run(check, READ);
        assertThat(logged.all()).isEmpty();

        new FakeHandle(rig.otherPool()).run(check, READ);

        assertThat(logged.of(JoinedProblem.READ_THROUGH_OTHER_POOL)).hasSize(1);
    }

    @Test
    void readOfAnIndependentWriteIsReportedOnlyFromASnapshot() throws SQLException {
        second.joining = false;
        second.run(check, WRITE);
        first.run(check, READ);
        assertThat(logged.all()).isEmpty();

        first.branch.isolation = Connection.TRANSACTION_REPEATABLE_READ;
        first.run(check, READ);

        assertThat(logged.of(JoinedProblem.OLD_SNAPSHOT)).hasSize(1);
    }

    @Test
    void readOfUncommittedRowsIsReportedOnlyOnASecondConnection() throws SQLException {
        first.autoCommit = false;
        first.run(check, WRITE);
        first.run(check, READ);
        assertThat(logged.all()).isEmpty();

        second.run(check, READ);

        assertThat(logged.of(JoinedProblem.SECOND_CONNECTION_READ)).hasSize(1);
    }
}
