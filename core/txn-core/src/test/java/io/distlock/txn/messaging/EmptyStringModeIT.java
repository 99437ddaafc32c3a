package io.distlock.txn.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.txn.BranchId;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The message table where MariaDB reads an empty literal as null. Other servers keep their default mode. */
@Tag("database")
class EmptyStringModeIT extends RelayFixture {

    /** For each session, because the driver cannot connect if the mode is global. */
    @BeforeAll
    static void setMode() throws SQLException {
        var replacement = new HikariDataSource();
        pool.copyStateTo(replacement);
        try (Connection connection = pool.getConnection()) {
            if (connection.getMetaData().getDatabaseProductVersion().contains("MariaDB")) {
                replacement.setConnectionInitSql("SET sql_mode = 'STRICT_TRANS_TABLES,EMPTY_STRING_IS_NULL'");
            }
        }
        pool.close();
        pool = replacement;
    }

    @Test
    void failedDeliveryIsRecorded() throws Exception {
        Instance one = new Instance(true);
        rejected.add("a1");
        one.commit("a1");

        one.work();

        assertThat(count("distlock_txn_message WHERE attempts = 1")).isOne();
    }

    @Test
    void sendCanBeCounted() throws SQLException {
        BranchId branch = branchOf(new Instance(true).begin());
        var table = new MessageTable("messages", transactions, Duration.ofMinutes(1), true);

        try (Connection connection = pool.getConnection()) {
            SendCounter counter =
                    table.counter(connection, "distlock_txn_message", branch).orElseThrow();
            connection.setAutoCommit(false);

            assertThat(counter.increment(connection, 0)).isTrue();
            assertThat(counter.finish(connection, 1, (target, returning) -> {})).isTrue();
        }
    }
}
