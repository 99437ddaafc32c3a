package io.distlock.txn.tcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.TestTimeout;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TimeZone;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledIf;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Times and row limits in the branch table, with Connector/J and with MariaDB's driver, in a JVM whose zone has summer time. */
@Tag("database")
@Isolated
@DisabledIf("io.distlock.devservers.DatabaseServer#isPostgres")
class MySqlDriversIT {

    private static final String LOG = "00000000000000a1";
    private static final TimeZone ORIGINAL_ZONE = TimeZone.getDefault();

    /** The hours that Berlin and New York skip, and one that Berlin repeats. */
    private static final List<String> TIMES =
            List.of("2025-03-30T02:30:00.123456", "2025-03-09T02:30:00.000001", "2025-10-26T01:30:00");

    private static DatabaseServer server;
    private static BranchDatabase database;

    private final BranchRows rows = new BranchRows(TestTimeout.LIMIT);

    @BeforeAll
    static void start() throws Exception {
        TimeZone.setDefault(TimeZone.getTimeZone("Europe/Berlin"));
        server = DatabaseServer.start();
        database = BranchDatabase.create(server.dataSource(), server.platform());
    }

    @AfterAll
    static void stop() {
        TimeZone.setDefault(ORIGINAL_ZONE);
        server.close();
    }

    @ParameterizedTest
    @CsvSource({
        "mysql, ''",
        "mysql, &connectionTimeZone=America/New_York",
        "mysql, &connectionTimeZone=UTC&preserveInstants=false",
        "mysql, &connectionTimeZone=-05:00&forceConnectionTimeZoneToSession=true",
        "mysql, &sendFractionalSeconds=false",
        "mariadb, ''",
        "mariadb, &timezone=UTC",
        "mariadb, &connectionTimeZone=UTC&preserveInstants=true",
        "mariadb, &connectionTimeZone=UTC&preserveInstants=true&pureLocalDateTime=false",
        "mariadb, &connectionTimeZone=America/New_York&preserveInstants=true&forceConnectionTimeZoneToSession=false"
    })
    void messageIsFoundAtAnyTimeOfTheYear(String driver, String options) throws Exception {
        for (String protocol : List.of("&useServerPrepStmts=false", "&useServerPrepStmts=true")) {
            try (HikariDataSource pool = pool(driver, options + protocol)) {
                OutboxTable outbox = new OutboxTable("stock", new JdbcLocalTransactions(pool), TestTimeout.LIMIT);
                for (String time : TIMES) {
                    fill(1, BranchState.SENDING, time);

                    List<OutboxTable.Entry> entries = outbox.oldestHeads(1);

                    Instant updated = entries.get(0).updatedAt();
                    assertThat(outbox.headsAfter(updated.minusMillis(1), 1))
                            .as(time + protocol)
                            .hasSize(1);
                    assertThat(outbox.headsAfter(updated, 1))
                            .as(time + protocol)
                            .isEmpty();
                    assertThat(updated).isEqualTo(Instant.parse(time + "Z"));
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"mysql", "mariadb"})
    void cleanupReadsOnlyItsBatch(String driver) throws Exception {
        fill(2000, BranchState.CONFIRMED, "2001-01-01");
        try (HikariDataSource pool = pool(driver, "")) {
            BranchTable table = new BranchTable(new JdbcLocalTransactions(pool));

            assertThat(table.purge(BranchTable.RETENTION_DEFAULT, 10)).isEqualTo(10);

            assertThat(status(pool, "Handler_read_next")).isLessThan(100);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"mysql", "mariadb"})
    void listingsFetchOnlyTheirPage(String driver) throws Exception {
        fill(2000, BranchState.TRIED, "2001-01-01");
        try (HikariDataSource pool = pool(driver, "")) {
            try (Connection connection = pool.getConnection()) {
                assertThat(rows.open(connection, "stock", 10)).hasSize(10);
                assertThat(rows.openOf(connection, "stock", LOG, Optional.empty(), 10))
                        .hasSize(10);
            }

            assertThat(status(pool, "Bytes_sent"))
                    .as("at about 130 bytes per row")
                    .isLessThan(20_000);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"mysql", "mariadb"})
    void listingOfOneLogReadsNoEndedBranches(String driver) throws Exception {
        fill(5000, BranchState.CONFIRMED, "2001-01-01");
        database.execute("UPDATE distlock_txn_branch SET state = 'TRIED' ORDER BY transaction_id DESC LIMIT 300");
        database.execute("ANALYZE TABLE distlock_txn_branch");
        try (HikariDataSource pool = pool(driver, "")) {
            try (Connection connection = pool.getConnection()) {
                assertThat(rows.openOf(connection, "stock", LOG, Optional.empty(), 5))
                        .hasSize(5);
            }

            assertThat(status(pool, "Handler_read_next")).isLessThanOrEqualTo(300);
        }
    }

    /** Has one session, whose counters therefore cover all statements. */
    private static HikariDataSource pool(String driver, String options) {
        String url = server.jdbcUrl()
                .replaceFirst("jdbc:\\w+", "jdbc:" + driver)
                .replaceFirst("sslMode=\\w+", driver.equals("mysql") ? "sslMode=DISABLED" : "sslMode=disable");
        HikariDataSource pool = new HikariDataSource();
        pool.setDataSource(DatabaseUrl.dataSource(url + options));
        pool.setMaximumPoolSize(1);
        return pool;
    }

    private static void fill(int count, BranchState state, String time) throws SQLException {
        database.execute("TRUNCATE TABLE distlock_txn_branch");
        database.execute(IntStream.rangeClosed(1, count)
                .mapToObj(i -> "('%s-00000000000000b2-%x', '1', 'stock', '%s', '', '%s', '%s', 0)"
                        .formatted(LOG, i, state, time, time))
                .collect(Collectors.joining(",", "INSERT INTO distlock_txn_branch VALUES ", "")));
    }

    private static long status(DataSource pool, String name) throws SQLException {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SHOW SESSION STATUS LIKE '" + name + "'")) {
            assertThat(row.next()).isTrue();
            return row.getLong(2);
        }
    }
}
