package io.distlock.txn.log.jdbc;

import static io.distlock.txn.log.jdbc.Records.await;
import static io.distlock.txn.log.jdbc.Records.awaitUnknown;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.txn.TransactionId;
import io.distlock.txn.spi.CommitResult;
import io.distlock.txn.spi.DecisionRecord;
import io.distlock.txn.spi.Resolution;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Decisions that ride in the transaction of an initiator, beside its own work. */
@Tag("database")
class RecordInTransactionIT extends InitiatorTests {

    @Test
    void oneCommitMakesWorkAndDecisionDurable() throws SQLException {
        counting.reset();
        long selects = selectsOnMySql();

        Records.insertWithoutCommit(coordinator, counting.around(initiator), commit);

        assertThat(selectsOnMySql()).isEqualTo(selects);
        assertThat(counting.statements()).isEqualTo(1);
        assertThat(counting.commits()).isZero();
        assertThat(await(recoverer.read(commit.transaction()))).isEmpty();
        initiator.commit();

        assertThat(isWorkDone()).isTrue();
        assertThat(await(recoverer.abort(Records.abort(commit.transaction()))))
                .isEqualTo(new Resolution.Recorded(commit));
    }

    @Test
    void initiatorInAnotherSchemaCommits() throws SQLException {
        selectAnotherSchema();

        coordinator.commitIn(initiator, commit);

        assertThat(isWorkDone()).isTrue();
        assertThat(await(recoverer.read(commit.transaction()))).contains(commit);
    }

    @Test
    void initiatorInAnotherSchemaLearnsOfAnAbort() throws SQLException {
        DecisionRecord abort = Records.abort(commit.transaction());
        await(recoverer.abort(abort));
        selectAnotherSchema();

        assertThatExceptionOfType(CommitRefusedException.class)
                .isThrownBy(() -> coordinator.commitIn(initiator, commit))
                .satisfies(refusal -> assertThat(refusal.standing()).contains(abort));
    }

    private void selectAnotherSchema() throws SQLException {
        execute(
                initiator,
                DatabaseServer.isPostgres() ? "SET LOCAL search_path = information_schema" : "USE information_schema");
    }

    @Test
    void requestOfAFencedCoordinatorCommitsNothing() throws SQLException {
        await(recoverer.fence(incarnation.id()));

        assertThatExceptionOfType(CommitRefusedException.class)
                .isThrownBy(() -> coordinator.commitIn(initiator, commit))
                .withMessageContaining("fenced");

        assertThat(isWorkDone()).isFalse();
        assertThat(await(recoverer.read(commit.transaction()))).isEmpty();
        assertThat(await(coordinator.incarnation())).isNotEqualTo(incarnation);
    }

    @Test
    void requestAfterAbortCommitsNothingAndTellsWhatStands() throws SQLException {
        DecisionRecord abort = Records.abort(commit.transaction());
        await(recoverer.abort(abort));

        assertThatExceptionOfType(CommitRefusedException.class)
                .isThrownBy(() -> coordinator.commitIn(initiator, commit))
                .satisfies(refusal -> assertThat(refusal.standing()).contains(abort));

        assertThat(isWorkDone()).isFalse();
    }

    @Test
    void requestThatHasWaitedForAFenceCommitsNothing() throws Exception {
        end();
        JdbcDecisionLogOptions waiting = PATIENT.withTimeouts(Duration.ofSeconds(60), Duration.ofSeconds(50));
        open(waiting, new StatementSource(waiting));
        try (Connection fencing = DATA_SOURCE.getConnection()) {
            fencing.setAutoCommit(false);
            execute(
                    fencing,
                    "UPDATE %sowner SET fenced = TRUE WHERE incarnation = '%s'"
                            .formatted(waiting.tablePrefix(), incarnation.id()));
            CompletableFuture<Void> committing = CompletableFuture.runAsync(this::commitInInitiator);
            Awaitility.await()
                    .atMost(TestTimeout.LIMIT)
                    .until(() -> SharedDatabase.node().waitingSessions() > 0);

            fencing.commit();

            assertThatExceptionOfType(CompletionException.class)
                    .isThrownBy(committing::join)
                    .withCauseInstanceOf(CommitRefusedException.class)
                    .withMessageContaining("fenced");
        }
        assertThat(isWorkDone()).isFalse();
        assertThat(await(recoverer.read(commit.transaction()))).isEmpty();
    }

    @Test
    void commitAloneIsOneStatementAndOneTransaction() {
        counting.reset();

        await(coordinator.commit(commit));

        assertThat(counting.statements()).isEqualTo(1);
        assertThat(counting.commits()).isZero();
    }

    @Test
    void fencedCoordinatorIsRefused() throws SQLException {
        await(recoverer.fence(incarnation.id()));

        assertThatExceptionOfType(CommitRefusedException.class)
                .isThrownBy(() -> coordinator.commitIn(initiator, commit))
                .withMessageContaining("fenced")
                .satisfies(refusal -> assertThat(refusal.standing()).isEmpty());

        initiator.rollback();
        assertThat(await(coordinator.incarnation())).isNotEqualTo(incarnation);
    }

    @Test
    void abortThatStandsIsToldAndTheTransactionCanStillBeUsed() throws SQLException {
        DecisionRecord abort = Records.abort(commit.transaction());
        await(recoverer.abort(abort));

        assertThatExceptionOfType(CommitRefusedException.class)
                .isThrownBy(() -> coordinator.commitIn(initiator, commit))
                .withMessageContaining("ABORT is already recorded")
                .satisfies(refusal -> assertThat(refusal.standing()).contains(abort));

        assertThat(SharedDatabase.query(initiator, "SELECT 1")).isEqualTo("1");
        initiator.rollback();
    }

    @Test
    void secondTransactionForOneDecisionIsRefused() throws SQLException {
        Records.insertWithoutCommit(coordinator, initiator, commit);
        initiator.commit();

        assertThatExceptionOfType(CommitRefusedException.class)
                .isThrownBy(() -> coordinator.commitIn(initiator, commit))
                .satisfies(refusal -> assertThat(refusal.standing()).contains(commit));

        initiator.rollback();
    }

    @Test
    void abortWaitsForCommitThatIsNotDurableYet() throws SQLException {
        Records.insertWithoutCommit(coordinator, initiator, commit);

        awaitUnknown(recoverer.abort(Records.abort(commit.transaction())), SharedDatabase.lockTimeout());

        initiator.commit();
        assertThat(await(recoverer.abort(Records.abort(commit.transaction()))))
                .isEqualTo(new Resolution.Recorded(commit));
    }

    @Test
    void fenceWaitsForCommitThatIsNotDurableYet() throws SQLException {
        Records.insertWithoutCommit(coordinator, initiator, commit);

        awaitUnknown(recoverer.fence(incarnation.id()), SharedDatabase.lockTimeout());
        assertThat(Records.alive(recoverer, incarnation.id())).contains(true);

        initiator.commit();
        await(recoverer.fence(incarnation.id()));
        assertThat(Records.decisions(recoverer, incarnation.id())).containsExactly(commit);
    }

    @Test
    void frozenInitiatorBlocksNobodyForLong() throws SQLException {
        end();
        open(
                PATIENT.withRideTimeout(Duration.ofSeconds(1)),
                new StatementSource(PATIENT.withRideTimeout(Duration.ofSeconds(1))));
        Records.insertWithoutCommit(coordinator, initiator, commit);

        Awaitility.await()
                .atMost(TestTimeout.LIMIT)
                .ignoreExceptions()
                .untilAsserted(() -> await(recoverer.fence(incarnation.id())));

        DecisionRecord abort = Records.abort(commit.transaction());
        assertThat(await(recoverer.abort(abort))).isEqualTo(new Resolution.Recorded(abort));
        assertThatThrownBy(initiator::commit).isInstanceOf(SQLException.class);
        assertThat(isWorkDone()).isFalse();
        assertThat(await(coordinator.commit(commit))).isEqualTo(new CommitResult.Fenced());
    }

    @Test
    void initiatorPausedAfterRejectionByAnAbortDoesNotBlockTheFence() throws SQLException {
        reopenWithShortRideTimeout();
        await(recoverer.abort(Records.abort(commit.transaction())));

        assertThatThrownBy(() -> coordinator.commitIn(initiator, commit)).isInstanceOf(RuntimeException.class);

        awaitFence();
        assertThat(isWorkDone()).isFalse();
    }

    @Test
    void initiatorPausedAfterRejectionByTheFenceDoesNotBlockRetirement() throws SQLException {
        await(recoverer.fence(incarnation.id()));

        assertThatExceptionOfType(CommitRefusedException.class)
                .isThrownBy(() -> coordinator.commitIn(initiator, commit));

        assertThat(await(recoverer.retire(incarnation.id()))).isTrue();
        assertThat(initiator.getAutoCommit()).isFalse();
        assertThat(isWorkDone()).isFalse();
    }

    @Test
    void fencedInitiatorPausedBeforeItSeesTheRejectionDoesNotBlockRecovery() throws SQLException {
        DecisionRecord abort = Records.abort(commit.transaction());
        await(recoverer.fence(incarnation.id()));
        execute(
                initiator,
                "SELECT 1 FROM distlock_txn_owner o WHERE incarnation = '%s' %s"
                        .formatted(incarnation.id(), LogDialect.of(initiator).lockToCommit()));

        await(recoverer.fence(incarnation.id()));

        assertThat(await(recoverer.abort(abort))).isEqualTo(new Resolution.Recorded(abort));
    }

    @Test
    void initiatorPausedOnAConnectionWithAnEarlierDecisionDoesNotBlockTheFence() throws SQLException {
        reopenWithShortRideTimeout();
        coordinator.commitIn(initiator, commit);

        Records.insertWithoutCommit(coordinator, initiator, Records.commit(Records.transaction(incarnation, 2)));

        awaitFence();
        assertThatThrownBy(initiator::commit).isInstanceOf(SQLException.class);
        assertThat(Records.decisions(recoverer, incarnation.id())).containsExactly(commit);
    }

    private void reopenWithShortRideTimeout() throws SQLException {
        end();
        JdbcDecisionLogOptions options = PATIENT.withRideTimeout(Duration.ofSeconds(1));
        open(options, new StatementSource(options));
    }

    /** Includes the queries that the driver adds. */
    private long selectsOnMySql() throws SQLException {
        if (DatabaseServer.isPostgres()) {
            return 0;
        }
        try (Statement statement = initiator.createStatement();
                ResultSet row = statement.executeQuery("SHOW SESSION STATUS LIKE 'Com_select'")) {
            row.next();
            return row.getLong(2);
        }
    }

    private void awaitFence() {
        Awaitility.await()
                .atMost(TestTimeout.LIMIT)
                .ignoreExceptions()
                .untilAsserted(() -> await(recoverer.fence(incarnation.id())));
    }

    @Test
    void decisionCanBeCollectedAfterItsCommit() throws SQLException {
        TransactionId transaction = commit.transaction();
        coordinator.commitIn(initiator, commit);

        await(coordinator.collect(List.of(transaction)));

        assertThat(await(recoverer.read(transaction))).isEmpty();
    }

    @Test
    void connectionThatCommitsByItselfIsRefused() throws SQLException {
        initiator.rollback();
        initiator.setAutoCommit(true);

        assertThatThrownBy(() -> coordinator.commitIn(initiator, commit)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void onlyTheSameDataSourceCarriesDecisions() {
        assertThat(recoverer.livesIn(DATA_SOURCE)).isTrue();
        assertThat(recoverer.livesIn(SharedDatabase.node().dataSource())).isFalse();
    }

    @Test
    void uncommittedDecisionIsInvisibleToAPoolAtReadUncommitted() throws SQLException {
        try (Connection pooled = DATA_SOURCE.getConnection();
                JdbcDecisionLog reader =
                        JdbcDecisionLog.create(new OneConnection(pooled).dataSource(), "reader", PATIENT)) {
            pooled.setTransactionIsolation(Connection.TRANSACTION_READ_UNCOMMITTED);
            Records.insertWithoutCommit(coordinator, initiator, commit);

            assertThat(await(reader.read(commit.transaction()))).isEmpty();
            assertThat(Records.decisions(reader, incarnation.id())).isEmpty();
            if (!DatabaseServer.isPostgres()) { // where the log has changed the level
                assertThat(pooled.getTransactionIsolation()).isEqualTo(Connection.TRANSACTION_READ_UNCOMMITTED);
            }
        }
    }

    @Test
    void serverEndsTheWaitOfACollectionForALockedRow() throws SQLException {
        await(coordinator.commit(commit));
        execute(
                initiator,
                "DELETE FROM %sdecision WHERE incarnation = '%s'".formatted(PATIENT.tablePrefix(), incarnation.id()));

        awaitUnknown(coordinator.collect(List.of(commit.transaction())), SharedDatabase.lockTimeout());
    }
}
