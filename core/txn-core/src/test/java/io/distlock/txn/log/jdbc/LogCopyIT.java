package io.distlock.txn.log.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.TestTimeout;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.spi.DecisionRecord;
import io.distlock.txn.spi.Incarnation;
import io.distlock.txn.spi.Resolution;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The tables of a running log are copied to another database of the same server. */
@Tag("database")
class LogCopyIT {

    private static final String PREFIX = JdbcDecisionLogOptions.DEFAULT_PREFIX;

    private static JdbcDecisionLog original;
    private static JdbcDecisionLog copy;
    private static Incarnation production;
    private static DecisionRecord copiedCommit;

    @BeforeAll
    static void copyTheLog() throws SQLException {
        DataSource from = database("production");
        DataSource to = database("staging");
        original = JdbcDecisionLog.create(from, "production", InitiatorTests.PATIENT);
        production = original.incarnation().toCompletableFuture().join();
        TransactionId committed = transaction(production, 1);
        copiedCommit = DecisionRecord.commit(
                committed, List.of(new BranchId(committed, "1", "stock")), "production", Instant.EPOCH);
        original.commit(copiedCommit).toCompletableFuture().join();
        for (String table : List.of("log", "owner", "lease", "decision")) {
            copyRows(PREFIX + table, from, to);
        }
        copy = JdbcDecisionLog.create(to, "staging", InitiatorTests.PATIENT);
    }

    @AfterAll
    static void close() {
        original.close();
        copy.close();
    }

    @Test
    void copyDoesNotAbortATransactionOfTheOriginal() {
        assertThat(copy.abort(abort(transaction(production, 2))))
                .failsWithin(TestTimeout.LIMIT)
                .withThrowableThat()
                .withMessageContaining("began in a copy of this log outside the database 'staging'");
    }

    @Test
    void originalDoesNotAbortATransactionOfTheCopy() {
        Incarnation staging = copy.incarnation().toCompletableFuture().join();

        assertThat(staging.log()).isEqualTo(production.log());
        assertThat(original.abort(abort(transaction(staging, 1))))
                .failsWithin(TestTimeout.LIMIT)
                .withThrowableThat()
                .withMessageContaining("outside the database 'production'");
    }

    @Test
    void copyReportsACopiedDecision() {
        assertThat(copy.abort(abort(copiedCommit.transaction())))
                .succeedsWithin(TestTimeout.LIMIT)
                .isEqualTo(new Resolution.Recorded(copiedCommit));
    }

    @Test
    void copyAbortsItsOwnTransactions() {
        DecisionRecord abort =
                abort(transaction(copy.incarnation().toCompletableFuture().join(), 2));

        assertThat(copy.abort(abort)).succeedsWithin(TestTimeout.LIMIT).isEqualTo(new Resolution.Recorded(abort));
    }

    @Test
    void unknownIncarnationOfAnEarlierReleaseIsRetired() {
        assertThat(original.abort(abort(new TransactionId(production.log(), "0123456789abcdef", 1))))
                .succeedsWithin(TestTimeout.LIMIT)
                .isEqualTo(new Resolution.Retired());
    }

    private static TransactionId transaction(Incarnation incarnation, long sequence) {
        return new TransactionId(incarnation.log(), incarnation.id(), sequence);
    }

    private static DecisionRecord abort(TransactionId transaction) {
        return DecisionRecord.abort(transaction, "recovery", Instant.EPOCH);
    }

    private static DataSource database(String name) {
        DatabaseServer server = SharedDatabase.node();
        server.createDatabase(name);
        DataSource dataSource = DatabaseUrl.dataSource(server.jdbcUrl(name));
        DecisionLogSchema.create(dataSource, PREFIX);
        return dataSource;
    }

    private static void copyRows(String table, DataSource from, DataSource to) throws SQLException {
        try (Connection source = from.getConnection();
                Connection target = to.getConnection();
                Statement select = source.createStatement();
                ResultSet row = select.executeQuery("SELECT * FROM " + table)) {
            int columns = row.getMetaData().getColumnCount();
            String parameters = String.join(", ", Collections.nCopies(columns, "?"));
            try (PreparedStatement insert =
                    target.prepareStatement("INSERT INTO " + table + " VALUES (" + parameters + ")")) {
                while (row.next()) {
                    for (int column = 1; column <= columns; column++) {
                        insert.setObject(column, row.getObject(column));
                    }
                    insert.executeUpdate();
                }
            }
        }
    }
}
