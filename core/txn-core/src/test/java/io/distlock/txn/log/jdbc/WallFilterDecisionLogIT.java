package io.distlock.txn.log.jdbc;

import static io.distlock.txn.log.jdbc.Records.await;
import static io.distlock.txn.log.jdbc.Records.awaitUnknown;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.alibaba.druid.pool.DruidDataSource;
import io.distlock.devservers.DatabaseServer;
import io.distlock.jdbc.TransactionMark;
import io.distlock.txn.spi.CommitResult;
import io.distlock.txn.spi.DecisionRecord;
import io.distlock.txn.spi.Incarnation;
import io.distlock.txn.spi.Resolution;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The log on a Druid pool with the default wall filter. */
@Tag("database")
class WallFilterDecisionLogIT {

    private final DruidDataSource pool = new DruidDataSource();
    private final JdbcDecisionLog log = JdbcDecisionLog.create(pool, "test", InitiatorTests.PATIENT);

    @BeforeEach
    void configurePool() throws SQLException {
        pool.setUrl(SharedDatabase.node().jdbcUrl());
        if (DatabaseServer.isPostgres()) {
            pool.setUsername("postgres");
        }
        pool.setFilters("wall");
    }

    @AfterEach
    void close() {
        log.close();
        pool.close();
    }

    @Test
    void incarnationDecidesExpiresAndIsRetired() throws SQLException {
        Incarnation incarnation = await(log.incarnation());
        DecisionRecord commit = Records.commit(Records.transaction(incarnation, 1));
        DecisionRecord abort = Records.abort(Records.transaction(incarnation, 2));

        assertThat(await(log.commit(commit))).isEqualTo(new CommitResult.Decided(commit));
        assertThat(await(log.abort(abort))).isEqualTo(new Resolution.Recorded(abort));
        assertThat(Records.decisions(log, incarnation.id())).containsExactly(commit, abort);
        await(log.collect(List.of(commit.transaction())));
        try (Connection connection = pool.getConnection()) {
            new Owners(new StatementSource(InitiatorTests.PATIENT))
                    .renew(connection, incarnation.id(), Duration.ofHours(-1));
        }
        assertThat(Records.alive(log, incarnation.id())).contains(false);
        await(log.fence(incarnation.id()));
        await(log.collect(List.of(abort.transaction())));

        assertThat(await(log.retire(incarnation.id()))).isTrue();
    }

    @Test
    void decisionInAMarkedTransactionBlocksTheFenceUntilTheLockTimeout() throws SQLException {
        Incarnation incarnation = await(log.incarnation());
        DecisionRecord first = Records.commit(Records.transaction(incarnation, 1));
        DecisionRecord second = Records.commit(Records.transaction(incarnation, 2));
        try (Connection connection = pool.getConnection()) {
            connection.setAutoCommit(false);
            TransactionMark.set(connection).require(connection);
            Records.insertWithoutCommit(log, connection, first);

            awaitUnknown(log.fence(incarnation.id()), SharedDatabase.lockTimeout());
            log.commitIn(connection, second);
        }

        assertThat(Records.decisions(log, incarnation.id())).containsExactly(first, second);
    }

    /** PostgreSQL ends the transaction of a paused initiator; on MySQL the mark detects a transaction that has ended. */
    @Test
    void transactionOfTheInitiatorIsStillGuarded() throws SQLException {
        try (Connection connection = pool.getConnection()) {
            connection.setAutoCommit(false);
            TransactionMark mark = TransactionMark.set(connection);
            Records.insertWithoutCommit(
                    log, connection, Records.commit(Records.transaction(await(log.incarnation()), 1)));

            if (DatabaseServer.isPostgres()) {
                assertThat(SharedDatabase.query(
                                connection, "SELECT current_setting('idle_in_transaction_session_timeout')"))
                        .isEqualTo("2min");
            } else {
                connection.rollback();
                assertThatExceptionOfType(SQLException.class)
                        .isThrownBy(() -> mark.require(connection))
                        .withMessageContaining("does not exist");
            }
        }
    }

    @Test
    void serverEndsTheWaitOfAFenceForALockedTable() throws SQLException {
        Incarnation incarnation = await(log.incarnation());
        try (Connection migration = InitiatorTests.DATA_SOURCE.getConnection()) {
            migration.setAutoCommit(false);
            InitiatorTests.execute(
                    migration, "LOCK TABLE distlock_txn_owner" + (DatabaseServer.isPostgres() ? "" : " WRITE"));

            awaitUnknown(log.fence(incarnation.id()), SharedDatabase.lockTimeout());
        }
    }
}
