package io.distlock.txn.xa.joined.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.txn.LoggedProblems;
import io.distlock.txn.xa.joined.JoinedRig;
import io.distlock.txn.xa.joined.StatementObserver.End;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class SecondConnectionCheckTests {

    @RegisterExtension
    final JoinedRig rig = new JoinedRig();

    @RegisterExtension
    final LoggedProblems logged = new LoggedProblems();

    private static final String WRITE = "UPDATE counter SET amount = 1";

    private final FakeHandle first = new FakeHandle(rig.pool());
    private final FakeHandle second = new FakeHandle(rig.pool());
    private final SecondConnectionCheck check = new SecondConnectionCheck(rig.problems(), List.of(first, second));

    @Test
    void autoCommittedWriteIsReportedOnlyInsideALocalTransactionOfItsPool() throws SQLException {
        second.run(check, WRITE);
        first.inJoinedTransaction = true;
        second.run(check, "SELECT amount FROM counter");
        new FakeHandle(rig.otherPool()).run(check, WRITE);
        assertThat(logged.all()).isEmpty();

        second.run(check, WRITE);

        assertThat(logged.of(JoinedProblem.SECOND_CONNECTION_WRITE)).hasSize(1);
    }

    @Test
    void secondLocalTransactionIsRejectedOnlyIfItCommitsAWrite() throws SQLException {
        first.autoCommit = false;
        second.autoCommit = false;
        first.run(check, WRITE);
        second.run(check, WRITE);
        check.localEnding(second, End.ROLLBACK);
        check.localEnding(second, End.COMMIT);
        assertThat(logged.all()).isEmpty();

        second.run(check, WRITE);

        assertThatThrownBy(() -> check.localEnding(second, End.COMMIT))
                .hasMessageContaining(JoinedProblem.SECOND_CONNECTION_COMMIT.tag());
        assertThat(rig.transaction().rollbackCause()).isPresent();
    }
}
