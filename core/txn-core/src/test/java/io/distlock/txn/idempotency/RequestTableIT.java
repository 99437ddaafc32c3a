package io.distlock.txn.idempotency;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import com.alibaba.druid.pool.DruidDataSource;
import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.TestTimeout;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("database")
class RequestTableIT {

    private static final Duration LONG = Duration.ofMinutes(2);
    private static final Duration EXPIRED = Duration.ofMinutes(-2);

    private static final String RESULT = "{\"version\":1,\"arguments\":[\"done\"]}";

    private final Request request = Request.of("orders", "place", "a", null, List.of());

    @Test
    void instanceThatLosesABatchLeavesTheBacklogToTheWinner() throws Exception {
        try (DatabaseServer server = DatabaseServer.start();
                Connection second = server.dataSource().getConnection();
                Connection first = server.dataSource().getConnection()) {
            RequestTable winner = new RequestTable(first);
            winner.create();
            for (int i = 0; i < 25; i++) {
                winner.claim(Request.of("orders", "place", "old-" + i, null, List.of()), EXPIRED, LONG, () -> {});
            }
            first.setAutoCommit(false);
            assertThat(winner.purge(10, LONG)).isEqualTo(10);
            FutureTask<Integer> loser = new FutureTask<>(() -> new RequestTable(second).purge(10, LONG));
            new Thread(loser).start();
            await().atMost(TestTimeout.LIMIT)
                    .pollInterval(Duration.ofMillis(200))
                    .until(() -> server.waitingSessions() > 0);

            first.commit();

            assertThat(loser).succeedsWithin(TestTimeout.LIMIT).isEqualTo(0);
            assertThat(winner.purge(10, LONG)).isEqualTo(10);
            assertThat(winner.purge(10, LONG)).isEqualTo(5);
            assertThat(winner.purge(10, LONG)).isZero();
        }
    }

    @Test
    void everyStatementPassesTheWallFilterOfDruid() throws SQLException {
        try (DatabaseServer server = DatabaseServer.start();
                DruidDataSource pool = new DruidDataSource()) {
            server.createDatabase("requests");
            pool.setUrl(server.jdbcUrl("requests"));
            if (DatabaseServer.isPostgres()) {
                pool.setUsername("postgres");
            }
            pool.setFilters("wall");
            try (Connection connection = pool.getConnection()) {
                RequestTable table = new RequestTable(connection);
                table.create();
                table.requireReadable();

                assertThat(table.claim(request, EXPIRED, LONG, () -> {})).isEmpty();
                assertThat(table.purge(10, LONG)).isOne();
                assertThat(table.claim(request, EXPIRED, LONG, () -> {})).isEmpty();
                assertThat(table.claim(request, LONG, LONG, () -> {})).isEmpty();
                assertThat(table.hasLostClaim(request)).isFalse();
                table.complete(request, RESULT, LONG);
                assertThat(table.claim(request, LONG, LONG, () -> {}))
                        .get()
                        .asString()
                        .contains("done");

                Request unclaimed = Request.of("orders", "place", "b", null, List.of());
                assertThatIllegalStateException().isThrownBy(() -> table.complete(request, RESULT, LONG));
                assertThatIllegalStateException().isThrownBy(() -> table.complete(unclaimed, RESULT, LONG));
            }
        }
    }
}
