package io.distlock.txn.log.jdbc;

import static io.distlock.txn.log.jdbc.Records.await;
import static io.distlock.txn.log.jdbc.Records.awaitUnknown;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.TestTimeout;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIf;
import org.junit.jupiter.api.parallel.Isolated;

/** A recovering instance whose database user is not the initiator's. {@link RecordInTransactionIT} covers the same user. */
@Tag("database")
@Isolated
@DisabledIf("io.distlock.devservers.DatabaseServer#isPostgres")
class OtherMySqlUserIT extends InitiatorTests {

    @Test
    void stalledSessionBlocksRecoveryUntilItCloses() throws SQLException {
        JdbcDecisionLogOptions options = PATIENT.withRideTimeout(Duration.ofSeconds(1));
        end();
        open(options, new StatementSource(options));
        Records.insertWithoutCommit(coordinator, initiator, commit);

        try (JdbcDecisionLog other = JdbcDecisionLog.create(otherUser(), "other", options)) {
            awaitWarningOfABlockedFence(other);
            assertThat(SharedDatabase.query(initiator, "SELECT 1")).isEqualTo("1");

            initiator.close();

            await(other.fence(incarnation.id()));
            assertThat(Records.decisions(other, incarnation.id())).isEmpty();
        }
    }

    private void awaitWarningOfABlockedFence(JdbcDecisionLog log) {
        PrintStream original = System.err;
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        System.setErr(new PrintStream(output, true, UTF_8));
        try {
            Awaitility.await().atMost(TestTimeout.LIMIT).untilAsserted(() -> {
                awaitUnknown(log.fence(incarnation.id()), SharedDatabase.lockTimeout());
                assertThat(output.toString(UTF_8))
                        .containsPattern("WARN.*Cannot end session.*not owner of thread.*Use the same database user");
            });
        } finally {
            System.setErr(original);
        }
    }

    /** Has only the privileges that the log's tables require. */
    private static DataSource otherUser() throws SQLException {
        try (Connection admin = DATA_SOURCE.getConnection()) {
            execute(admin, "CREATE USER other@'127.0.0.1'");
            execute(
                    admin,
                    "GRANT SELECT, INSERT, UPDATE, DELETE ON %s.* TO other@'127.0.0.1'".formatted(admin.getCatalog()));
        }
        return DatabaseUrl.dataSource(SharedDatabase.node().jdbcUrl().replaceFirst("user=\\w+", "user=other"));
    }
}
