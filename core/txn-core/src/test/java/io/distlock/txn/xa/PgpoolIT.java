package io.distlock.txn.xa;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.PgpoolProxy;
import io.distlock.devservers.ReplicatedDatabase;
import io.distlock.jdbc.ReplicaCheck;
import io.distlock.txn.BranchId;
import io.distlock.txn.spi.BranchStatus;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Behind a proxy that sends reads to a standby, questions about the server must reach the primary. */
@EnabledIfSystemProperty(named = "pgpool", matches = ".+")
class PgpoolIT {

    private static ReplicatedDatabase database;
    private static PgpoolProxy pgpool;

    @BeforeAll
    static void start() throws SQLException {
        database = ReplicatedDatabase.synchronous();
        try (Connection primary = database.writable().dataSource().getConnection()) {
            execute(primary, "CREATE TABLE entry (id int)");
        }
        database.awaitStandby();
        pgpool = PgpoolProxy.start(database);
    }

    @AfterAll
    static void stop() {
        try {
            pgpool.close();
        } finally {
            database.close();
        }
    }

    @Test
    void plainReadReachesTheStandby() throws SQLException {
        try (Connection proxied = connect();
                Statement statement = proxied.createStatement();
                ResultSet row = statement.executeQuery("SELECT " + ReplicaCheck.postgresCondition(proxied))) {
            assertThat(row.next() && row.getBoolean(1)).isTrue();
        }
    }

    @Test
    void proxyIsNotTakenForAReplica() throws SQLException {
        try (Connection proxied = connect();
                Connection standby = database.standby().dataSource().getConnection()) {
            assertThat(ReplicaCheck.isReplica(proxied)).isFalse();
            assertThat(ReplicaCheck.isReplica(standby)).isTrue();
        }
    }

    @Test
    void anotherInstanceCommitsABranch() throws Exception {
        try (XaParticipant voter = PreparedCall.participant(pgpool.jdbcUrl());
                XaParticipant other = PreparedCall.participant(pgpool.jdbcUrl())) {
            BranchId branch = PreparedCall.prepare(voter, pgpool.jdbcUrl(), "INSERT INTO entry VALUES (1)");
            assertThat(voter.status(branch)).isEqualTo(BranchStatus.PREPARED);

            other.commit(branch);

            assertThat(voter.status(branch)).isEqualTo(BranchStatus.UNKNOWN);
        }
    }

    @Test
    void databaseIsIdentifiedByItsPrimary() throws SQLException {
        try (Connection proxied = connect();
                Connection primary = database.writable().dataSource().getConnection()) {
            assertThat(DatabaseInstanceId.of(proxied)).isEqualTo(DatabaseInstanceId.of(primary));
        }
    }

    @Test
    void transactionKeepsItsStartTimeAfterItsFirstWrite() throws SQLException {
        try (Connection proxied = connect()) {
            proxied.setAutoCommit(false);
            PostgresSession session = PostgresSession.of(proxied).orElseThrow();
            String start = session.transactionStart();

            execute(proxied, "INSERT INTO entry VALUES (2)");

            assertThat(session.transactionStart()).isEqualTo(start);
        }
    }

    private static Connection connect() throws SQLException {
        return DatabaseUrl.dataSource(pgpool.jdbcUrl()).getConnection();
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
