package io.distlock.txn.log.jdbc;

import static io.distlock.txn.log.jdbc.Records.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.distlock.jdbc.SqlDialect;
import io.distlock.jdbc.SqlFailure;
import io.distlock.txn.spi.DecisionRecord;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** As {@link RecordInTransactionIT}: what PostgreSQL does in the same request, and watches in the meantime. */
class PostgresRecordInTransactionIT extends InitiatorTests {

    @Test
    void recordAndCommitAreOneRequest() throws SQLException {
        counting.reset();

        coordinator.commitIn(counting.around(initiator), commit);

        assertThat(counting.statements()).isEqualTo(1);
        assertThat(counting.commits()).isZero();
        assertThat(isWorkDone()).isTrue();
        assertThat(await(recoverer.read(commit.transaction()))).contains(commit);
        await(coordinator.collect(List.of(commit.transaction())));
        assertThat(await(recoverer.read(commit.transaction()))).isEmpty();
    }

    @Test
    void constraintOfTheWorkThatWaitsForTheCommitIsNoRefusal() throws SQLException {
        execute(initiator, "CREATE TEMPORARY TABLE late (id INT UNIQUE DEFERRABLE INITIALLY DEFERRED)");
        execute(initiator, "INSERT INTO late VALUES (1), (1)");

        assertThatExceptionOfType(SQLException.class)
                .isThrownBy(() -> coordinator.commitIn(initiator, commit))
                .withMessageContaining("late_id_key")
                .matches(SqlFailure::meansRollback);

        assertThat(isWorkDone()).isFalse();
        assertThat(await(recoverer.read(commit.transaction()))).isEmpty();
        assertThat(await(coordinator.incarnation())).isEqualTo(incarnation);
    }

    @Test
    void requestFlushesWhereTheSessionWouldNot() throws SQLException {
        execute(initiator, "SET synchronous_commit = off");
        execute(initiator, "CREATE TEMPORARY TABLE told (setting TEXT)");
        execute(
                initiator,
                """
                CREATE FUNCTION pg_temp.tell() RETURNS TRIGGER LANGUAGE plpgsql AS
                'BEGIN UPDATE told SET setting = current_setting(''synchronous_commit''); RETURN NULL; END'""");
        execute(
                initiator,
                """
                CREATE CONSTRAINT TRIGGER tell AFTER INSERT ON told DEFERRABLE INITIALLY DEFERRED
                FOR EACH ROW EXECUTE FUNCTION pg_temp.tell()""");
        execute(initiator, "INSERT INTO told VALUES ('nothing')");

        coordinator.commitIn(initiator, commit);

        assertThat(SharedDatabase.query(initiator, "SELECT setting FROM told")).isEqualTo("on");
    }

    @Test
    void requestAfterAnErrorThatTheWorkHasSwallowedCommitsNothing() throws SQLException {
        assertThatExceptionOfType(SQLException.class)
                .isThrownBy(() -> SharedDatabase.query(initiator, "SELECT no_such_column"));

        assertThatExceptionOfType(SQLException.class)
                .isThrownBy(() -> coordinator.commitIn(initiator, commit))
                .matches(SqlFailure::meansRollback);

        assertThat(isWorkDone()).isFalse();
        assertThat(await(recoverer.read(commit.transaction()))).isEmpty();
    }

    /** The negative control: the lock of the foreign key is not enough. */
    @Test
    void withoutTheOwnersLockCommitIsRecordedAfterTheFence() throws SQLException {
        SqlDialect sql = SqlDialect.of(initiator);
        end();
        open(PATIENT, new StatementSource(PATIENT, new PostgresLogDialect(sql) {
            @Override
            public String lockToCommit() {
                return "";
            }
        }));
        Records.insertWithoutCommit(coordinator, initiator, commit);

        await(recoverer.fence(incarnation.id()));
        List<DecisionRecord> listed = Records.decisions(recoverer, incarnation.id());
        initiator.commit();

        assertThat(listed).isEmpty();
        assertThat(Records.decisions(recoverer, incarnation.id())).containsExactly(commit);
    }

    @Test
    void serverFlushesAndWatchesATransactionThatDecides() throws SQLException {
        SharedDatabase.query(initiator, "SELECT set_config('synchronous_commit', 'off', false)");

        Records.insertWithoutCommit(coordinator, initiator, commit);

        assertThat(SharedDatabase.query(initiator, "SHOW synchronous_commit")).isEqualTo("on");
        assertThat(SharedDatabase.query(initiator, "SHOW lock_timeout")).isEqualTo("300ms");
        assertThat(SharedDatabase.query(initiator, "SHOW idle_in_transaction_session_timeout"))
                .isEqualTo("2min");
        initiator.commit();
        assertThat(SharedDatabase.query(initiator, "SHOW synchronous_commit")).isEqualTo("off");
        assertThat(SharedDatabase.query(initiator, "SHOW idle_in_transaction_session_timeout"))
                .isEqualTo("0");
    }
}
