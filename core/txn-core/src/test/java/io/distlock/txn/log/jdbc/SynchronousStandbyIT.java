package io.distlock.txn.log.jdbc;

import static io.distlock.txn.log.jdbc.Records.await;
import static io.distlock.txn.log.jdbc.Records.awaitUnknown;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.PostgresServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.jdbc.AutoCommittedWrite;
import io.distlock.jdbc.SqlScript;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.spi.Decision;
import io.distlock.txn.spi.DecisionRecord;
import io.distlock.txn.spi.Incarnation;
import io.distlock.txn.xa.XaOptions;
import io.distlock.txn.xa.XaParticipant;
import io.distlock.txn.xa.XaSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import javax.sql.DataSource;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;
import org.postgresql.util.PSQLWarning;
import org.postgresql.util.ServerErrorMessage;

/** A primary whose synchronous standby is absent, and may have been promoted, must not confirm a decision. */
class SynchronousStandbyIT {

    private static PostgresServer server;

    @BeforeAll
    static void startDatabase() {
        server = PostgresServer.start(Map.of("synchronous_standby_names", "absent"));
        DecisionLogSchema.create(withoutStandby(), JdbcDecisionLogOptions.DEFAULT_PREFIX);
    }

    @AfterAll
    static void stopDatabase() {
        server.close();
    }

    @Test
    void defaultQueryTimeoutOfTheDriverDoesNotConfirmADecision() {
        PGSimpleDataSource dataSource = withoutStandby();
        JdbcDecisionLogOptions options =
                InitiatorTests.PATIENT.withTimeouts(Duration.ofSeconds(3), Duration.ofMillis(300));
        try (JdbcDecisionLog patient = JdbcDecisionLog.create(withoutStandby(), "test", InitiatorTests.PATIENT);
                JdbcDecisionLog log = JdbcDecisionLog.create(dataSource, "test", options)) {
            Incarnation incarnation = await(patient.incarnation());
            dataSource.setOptions("-c synchronous_commit=on");
            dataSource.setQueryTimeout(1);

            awaitUnknown(log.commit(Records.commit(Records.transaction(incarnation, 1))), "");
        }
    }

    @Test
    void cancelledWriteOfAForcedOutcomeFails() throws Exception {
        try (Connection admin = withoutStandby().getConnection();
                XaParticipant participant = new XaParticipant(
                        "stock",
                        XaSource.of(DatabaseUrl.xaDataSource(server.jdbcUrl())),
                        XaOptions.defaults(),
                        System::nanoTime)) {
            SqlScript.of(SqlScript.read(XaParticipant.class, "/io/distlock/txn/branch-postgresql.sql"))
                    .run(admin);
            Incarnation incarnation;
            try (JdbcDecisionLog log = JdbcDecisionLog.create(withoutStandby(), "test", InitiatorTests.PATIENT)) {
                incarnation = await(log.incarnation());
            }
            FutureTask<Boolean> recording = new FutureTask<>(() -> {
                BranchId branch = new BranchId(Records.transaction(incarnation, 1), "1", "stock");
                participant.forcedOutcomes().record(branch, Decision.COMMIT, false);
                return true;
            });
            new Thread(recording, "operator").start();

            Awaitility.await().atMost(TestTimeout.LIMIT).until(() -> {
                cancelWaitsForStandby(admin);
                return recording.isDone();
            });

            assertThat(recording).failsWithin(Duration.ZERO).withThrowableThat().withMessageContaining("unknown");
        }
    }

    /** The cancelled decision is visible on the primary, so every way to find it must wait for the standby again. */
    @ParameterizedTest
    @ValueSource(strings = {"commit", "commitIn", "abort", "read", "decisions", "commit after a fence"})
    void decisionThatAnAdministratorCancelsIsNeverConfirmed(String step) throws Exception {
        PGSimpleDataSource dataSource = withoutStandby();
        try (JdbcDecisionLog log = JdbcDecisionLog.create(dataSource, "test", InitiatorTests.PATIENT)) {
            Incarnation incarnation = await(log.incarnation());
            TransactionId transaction = Records.transaction(incarnation, 1);
            DecisionRecord commit = Records.commit(transaction);
            if (!step.equals("commit") && !step.equals("commitIn")) {
                await(log.commit(commit));
            }
            if (step.equals("commit after a fence")) {
                await(log.fence(transaction.incarnation()));
            }
            dataSource.setOptions("-c synchronous_commit=on");

            Future<?> result = cancelling(() -> switch (step) {
                case "commitIn" -> commitIn(log, dataSource, commit);
                case "abort" -> await(log.abort(Records.abort(transaction)));
                case "read" -> await(log.read(transaction));
                case "decisions" -> Records.decisions(log, transaction.incarnation());
                default -> await(log.commit(commit));
            });

            dataSource.setOptions("-c synchronous_commit=local"); // closing the log writes
            assertThat(result).failsWithin(Duration.ZERO).withThrowableThat().withMessageContaining("unknown");
        }
    }

    @Test
    void cancellationIsRecognizedInAnyLanguageOfTheServer() {
        SQLWarning warning = new PSQLWarning(new ServerErrorMessage(
                "SWARNUNG\0C01000\0MWarten auf synchrone Replikation wird storniert\0RSyncRepWaitForLSN\0"));

        assertThatThrownBy(() -> AutoCommittedWrite.requireNotCancelled(warning))
                .hasMessageContaining("unknown");
    }

    private static DecisionRecord commitIn(JdbcDecisionLog log, DataSource dataSource, DecisionRecord commit)
            throws SQLException {
        try (Connection connection = dataSource.getConnection()) {
            connection.setAutoCommit(false);
            log.commitIn(connection, commit);
            return commit;
        }
    }

    /** Runs the step to its end while an administrator cancels every wait for the standby. */
    private static Future<?> cancelling(Callable<Object> step) throws SQLException {
        FutureTask<Object> task = new FutureTask<>(step);
        new Thread(task, "step").start();
        try (Connection admin = withoutStandby().getConnection()) {
            Awaitility.await().atMost(TestTimeout.LIMIT).until(() -> {
                cancelWaitsForStandby(admin);
                return task.isDone();
            });
        }
        return task;
    }

    private static void cancelWaitsForStandby(Connection admin) throws SQLException {
        SharedDatabase.query(
                admin, "SELECT count(pg_cancel_backend(pid)) FROM pg_stat_activity WHERE wait_event = 'SyncRep'");
    }

    /** Its sessions do not wait for the standby, so their writes stand for those from before the failure. */
    private static PGSimpleDataSource withoutStandby() {
        PGSimpleDataSource dataSource = (PGSimpleDataSource) DatabaseUrl.dataSource(server.jdbcUrl());
        dataSource.setOptions("-c synchronous_commit=local");
        return dataSource;
    }
}
