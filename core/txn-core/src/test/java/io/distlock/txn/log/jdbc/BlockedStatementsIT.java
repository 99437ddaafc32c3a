package io.distlock.txn.log.jdbc;

import static io.distlock.txn.log.jdbc.InitiatorTests.execute;
import static io.distlock.txn.log.jdbc.Records.await;
import static io.distlock.txn.log.jdbc.Records.awaitUnknown;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.alibaba.druid.pool.DruidDataSource;
import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.txn.spi.CommitResult;
import io.distlock.txn.spi.DecisionRecord;
import io.distlock.txn.spi.Incarnation;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A statement that waits for a lock ends on the server while that lock is still held. */
@Tag("database")
class BlockedStatementsIT {

    private static final JdbcDecisionLogOptions OPTIONS = InitiatorTests.PATIENT
            .withTablePrefix("blocked_")
            .withTimeouts(Duration.ofSeconds(2), Duration.ofMillis(300))
            .withThreads(10, 10);

    private final DruidDataSource pool = new DruidDataSource();
    private final JdbcDecisionLog log = JdbcDecisionLog.create(pool, "test", OPTIONS);

    /** Runs the steps that must succeed, for which the short step timeout could expire. */
    private final JdbcDecisionLog patient =
            JdbcDecisionLog.create(pool, "patient", OPTIONS.withTimeouts(TestTimeout.NEVER, TestTimeout.LIMIT));

    @BeforeEach
    void configure() {
        DecisionLogSchema.create(InitiatorTests.DATA_SOURCE, OPTIONS.tablePrefix());
        pool.setUrl(SharedDatabase.node().jdbcUrl());
        pool.setMaxActive(10);
        if (DatabaseServer.isPostgres()) {
            pool.setUsername("postgres");
        } else {
            pool.setConnectionInitSqls(List.of("SET SESSION innodb_lock_wait_timeout = 3600"));
        }
    }

    @AfterEach
    void close() {
        log.close();
        patient.close();
        pool.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "wall"})
    void lockedTablesLeaveNoWaitingSessions(String filters) throws SQLException {
        pool.setFilters(filters);
        Incarnation incarnation = await(patient.incarnation());
        DecisionRecord commit = Records.commit(Records.transaction(incarnation, 1));
        try (JdbcDecisionLog starting = JdbcDecisionLog.create(pool, "starting", OPTIONS);
                Connection migration = lockTables()) {
            List<CompletionStage<?>> steps = List.of(
                    starting.incarnation(),
                    log.commit(commit),
                    log.abort(Records.abort(Records.transaction(incarnation, 2))),
                    log.read(commit.transaction()),
                    log.owners(10),
                    log.decisions(incarnation.id(), Optional.empty(), 10),
                    log.collect(List.of(commit.transaction())),
                    log.fence("0000000000000000"),
                    log.retire(incarnation.id()));

            steps.forEach(step -> awaitUnknown(step, ""));
            awaitNoRunningStatements();
            migration.rollback();
        }

        assertThat(await(patient.commit(commit))).isEqualTo(new CommitResult.Decided(commit));
        Awaitility.await("the log whose steps timed out is available again")
                .atMost(TestTimeout.LIMIT)
                .ignoreExceptions()
                .until(() -> await(log.read(commit.transaction())).isPresent());
    }

    @Test
    void lockedTablesDoNotBlockAnInitiator() throws SQLException {
        DecisionRecord commit = Records.commit(Records.transaction(await(patient.incarnation()), 1));
        try (Connection initiator = pool.getConnection();
                Connection migration = lockTables()) {
            initiator.setNetworkTimeout(Runnable::run, (int) TestTimeout.LIMIT.toMillis());
            initiator.setAutoCommit(false);

            assertThatExceptionOfType(SQLException.class).isThrownBy(() -> log.commitIn(initiator, commit));
            initiator.rollback();

            assertThat(SharedDatabase.query(initiator, "SELECT 1")).isEqualTo("1");
            migration.rollback();
        }
    }

    @Test
    void lockedOwnerRowLeavesNoWaitingCommit() throws SQLException {
        DecisionRecord commit = Records.commit(Records.transaction(await(patient.incarnation()), 1));
        try (Connection blocking = InitiatorTests.DATA_SOURCE.getConnection()) {
            blocking.setAutoCommit(false);
            execute(blocking, "SELECT 1 FROM blocked_owner FOR UPDATE");

            awaitUnknown(log.commit(commit), "COMMIT of");
            awaitNoRunningStatements();
        }
    }

    private static Connection lockTables() throws SQLException {
        Connection connection = InitiatorTests.DATA_SOURCE.getConnection();
        connection.setAutoCommit(false);
        execute(
                connection,
                "LOCK TABLE blocked_owner%1$s, blocked_decision%1$s"
                        .formatted(DatabaseServer.isPostgres() ? "" : " WRITE"));
        return connection;
    }

    private void awaitNoRunningStatements() throws SQLException {
        String running = DatabaseServer.isPostgres()
                ? "SELECT COUNT(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND query LIKE '%blocked_%'"
                : "SELECT COUNT(*) FROM information_schema.processlist WHERE id <> CONNECTION_ID() AND info LIKE '%blocked_%'";
        try (Connection observer = InitiatorTests.DATA_SOURCE.getConnection()) {
            Awaitility.await().atMost(TestTimeout.LIMIT).untilAsserted(() -> {
                assertThat(pool.getActiveCount()).isZero();
                assertThat(SharedDatabase.query(observer, running)).isEqualTo("0");
            });
        }
    }
}
