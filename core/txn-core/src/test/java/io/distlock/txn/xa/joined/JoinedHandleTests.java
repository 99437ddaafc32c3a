package io.distlock.txn.xa.joined;

import static io.distlock.txn.xa.joined.JoinedRig.insert;
import static io.distlock.txn.xa.joined.JoinedRig.notes;
import static io.distlock.txn.xa.joined.JoinedRig.sessionOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.diagnostics.catalog.JoinedProblem;
import java.io.StringReader;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** On which connection a handle runs its statements, and what its observers see. */
class JoinedHandleTests {

    @RegisterExtension
    final JoinedRig rig = new JoinedRig();

    @Test
    void firstWriteTurnsTheOwnConnectionIntoTheBranchWhichLaterHandlesShare() throws SQLException {
        String session;
        try (Connection first = rig.open()) {
            session = sessionOf(first);
            assertThat(rig.work.branchOf(rig.pool())).isEmpty();

            insert(first, "a");
        }

        try (Connection second = rig.open()) {
            assertThat(sessionOf(second)).isEqualTo(session);
            assertThat(notes(second)).containsExactly("a");
            assertThat(rig.borrowed()).isOne();
        }
        assertThat(rig.committed()).isEmpty();
    }

    @Test
    void eachStatementInAutoCommitModeFollowsTheContext() throws SQLException {
        try (Connection handle = rig.open()) {
            insert(handle, "joined");
            rig.context.joins = false;
            insert(handle, "own");
            assertThat(notes(handle)).containsExactly("own");

            rig.context.joins = true;
            assertThat(notes(handle)).containsExactly("joined", "own");
        }
        rig.rollBack();

        assertThat(rig.committed()).containsExactly("own");
    }

    @Test
    void joinedLocalTransactionKeepsItsStatementsUntilItEnds() throws SQLException {
        rig.context.beginsJoined = true;
        try (Connection handle = rig.begin()) {
            rig.context.beginsJoined = false;
            rig.context.joins = false;
            insert(handle, "joined");
            handle.commit();

            insert(handle, "own");
            handle.commit();
        }
        rig.rollBack();

        assertThat(rig.committed()).containsExactly("own");
    }

    @Test
    void isolatedHandleJoinsOnceOtherCodeUsesIt() throws SQLException {
        rig.context.isolates = true;
        try (Connection handle = rig.open()) {
            insert(handle, "isolated");
            rig.context.isolates = false;
            insert(handle, "joined");
        }
        rig.rollBack();

        assertThat(rig.committed()).containsExactly("isolated");
    }

    @Test
    void readOnlyTransactionStaysOnTheConnectionOnWhichItBegan() throws SQLException {
        try (Connection reader = rig.begin()) {
            reader.setReadOnly(true);
            assertThat(notes(reader)).isEmpty();
            rig.write("a");
            assertThat(notes(reader)).isEmpty();

            reader.commit();

            assertThat(notes(reader)).containsExactly("a");
        }
    }

    @Test
    void statementThatPrecedesTheBranchMovesThereWithItsParameters() throws SQLException {
        try (Connection reader = rig.open();
                PreparedStatement query = reader.prepareStatement("SELECT name FROM note WHERE name = ?")) {
            query.setString(1, "a");
            rig.write("a");

            try (ResultSet rows = query.executeQuery()) {
                assertThat(rows.next()).isTrue();
            }
        }
    }

    @Test
    void statementWithAStreamCannotMoveAndIsRejected() throws SQLException {
        try (Connection reader = rig.open();
                PreparedStatement query = reader.prepareStatement("SELECT name FROM note WHERE name = ?")) {
            query.setCharacterStream(1, new StringReader("a"));
            rig.write("a");

            assertThatThrownBy(query::execute).hasMessageEndingWith(JoinedProblem.STATEMENT_BEFORE_BRANCH.tag());
        }
    }

    @Test
    void closeRollsBackUnlessAFrameworkLeftTheCommitToTheTransaction() throws SQLException {
        rig.disableAutoCommit();
        rig.write("undone");
        rig.context.leavesCommits = true;
        rig.write("kept");
        try (Connection handle = rig.begin()) { // its code chooses the commit mode itself
            insert(handle, "undone too");
        }
        rig.commit();

        assertThat(rig.committed()).containsExactly("kept");
    }

    @Test
    void observerSeesEventsInOrder() throws SQLException {
        Recorder recorder = new Recorder();
        rig.work.addObserver(recorder);

        try (Connection handle = rig.open()) {
            assertThat(notes(handle)).isEmpty();
            handle.setAutoCommit(false);
            insert(handle, "a");
            assertThatThrownBy(() -> insert(handle, "a")).isInstanceOf(SQLException.class);
            handle.commit();
        }
        rig.rollBack();

        assertThat(recorder.events)
                .containsExactly(
                        "before own",
                        "after",
                        "before branch",
                        "after",
                        "before branch",
                        "commit",
                        "local COMMIT",
                        "local ROLLBACK",
                        "ending",
                        "branch rollback");
    }

    @Test
    void statementThatAnObserverRejectsDoesNotRun() throws SQLException {
        SQLException rejection = new SQLException("rejected");
        rig.work.addObserver(new StatementObserver() {
            @Override
            public void beforeStatement(Execution execution) throws SQLException {
                throw rejection;
            }
        });

        assertThatThrownBy(() -> rig.write("a")).isSameAs(rejection);
        rig.commit();

        assertThat(rig.committed()).isEmpty();
    }

    private static final class Recorder implements StatementObserver {

        final List<String> events = new ArrayList<>();

        @Override
        public void beforeStatement(Execution execution) {
            events.add(execution.isInBranch() ? "before branch" : "before own");
        }

        @Override
        public void afterStatement(Execution execution) {
            events.add("after");
        }

        @Override
        public void beforeCommit(Handle handle) {
            events.add("commit");
        }

        @Override
        public void localEnding(Handle handle, End end) {
            events.add("local " + end);
        }

        @Override
        public void beforeRollback(Branch branch) {
            events.add("branch rollback");
        }

        @Override
        public void ending() {
            events.add("ending");
        }
    }
}
