package io.distlock.txn.xa;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.DatabaseUrl;
import io.distlock.jdbc.SqlScript;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.log.memory.MemoryDecisionLog;
import io.distlock.txn.log.memory.MemoryDecisions;
import io.distlock.txn.spi.BranchStatus;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.InstantSource;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import javax.sql.XADataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Outcome markers of calls that select a schema per tenant. */
@Tag("database")
class OutcomeMarkersIT {

    private static final AtomicLong SEQUENCE = new AtomicLong();

    private static DatabaseServer server;

    private volatile XADataSource target = server.xaDataSource();
    private final XaDatabase database = new XaDatabase(
            "stock",
            (XADataSource) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {XADataSource.class},
                    (proxy, method, arguments) -> method.invoke(target, arguments)),
            false,
            this::manager);
    private final XaRig rig = new XaRig(
            new MemoryDecisionLog(new MemoryDecisions(new SplittableRandom(7)), "test", InstantSource.system()),
            List.of(database.participant));

    @BeforeAll
    static void start() throws SQLException {
        server = DatabaseServer.start();
        execute("CREATE SCHEMA north");
        execute("CREATE SCHEMA south");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void dropTables() throws SQLException {
        execute("DROP TABLE IF EXISTS distlock_txn_branch, north.distlock_txn_branch, south.distlock_txn_branch");
    }

    @AfterEach
    void close() {
        rig.close();
        database.close();
    }

    @Test
    void eachMarkerIsReadInTheSchemaOfItsTenant() throws Exception {
        createTable("north");
        createTable("south");
        OutcomeMarkers markers =
                new OutcomeMarkers(database.dataSource.participant(), database.dataSource::getConnection, false);

        assertOutcomesOfBothTenants(markers);
    }

    @Test
    void tenantsWithoutTheTableUseThatOfTheDefaultSchema() throws Exception {
        try (Connection connection = server.dataSource().getConnection()) {
            script().run(connection);
        }

        assertOutcomesOfBothTenants(
                new OutcomeMarkers(database.dataSource.participant(), database.dataSource::getConnection, true));

        assertThat(database.rows("information_schema.tables WHERE table_name = 'distlock_txn_branch'"))
                .isOne();
    }

    @Test
    void missingTablesAreCreated() throws Exception {
        assertOutcomesOfBothTenants(
                new OutcomeMarkers(database.dataSource.participant(), database.dataSource::getConnection, true));
    }

    @Test
    void oldMarkersThatACrashLeftAreDeleted() throws Exception {
        createTable("north");
        insertIntoNorth("0", "xa:1.1", 8);
        insertIntoNorth("0", "xa:1.2", 6);
        insertIntoNorth("0", "forced:00000000:1.3.1", 8);
        insertIntoNorth("1", "xa:tcc", 8);

        call(
                        new OutcomeMarkers(
                                database.dataSource.participant(), database.dataSource::getConnection, false),
                        "north",
                        true)
                .delete();

        assertThat(database.rows("north.distlock_txn_branch WHERE participant = 'xa:1.1'"))
                .isZero();
        assertThat(database.rows("north.distlock_txn_branch")).isEqualTo(3);
    }

    @Test
    void markerThatIsMissingInAnotherDatabaseIsNoRollback() throws Exception {
        createTable("north");
        OutcomeMarkers.Marker marker = call(
                new OutcomeMarkers(database.dataSource.participant(), database.dataSource::getConnection, false),
                "north",
                true);
        execute("DELETE FROM north.distlock_txn_branch");
        server.createDatabase("other");
        if (DatabaseServer.isPostgres()) {
            try (Connection other =
                    DatabaseUrl.dataSource(server.jdbcUrl("other")).getConnection()) {
                SqlScript.of("CREATE SCHEMA north; SET search_path = north").run(other);
                script().run(other);
            }
        }

        target = DatabaseUrl.xaDataSource(server.jdbcUrl("other"));
        database.participant.close(); // later calls open new sessions

        assertThat(marker.outcome()).isEqualTo(BranchStatus.UNKNOWN);
    }

    private void assertOutcomesOfBothTenants(OutcomeMarkers markers) throws Exception {
        OutcomeMarkers.Marker north = call(markers, "north", true);
        OutcomeMarkers.Marker south = call(markers, "south", true);
        OutcomeMarkers.Marker rolledBack = call(markers, "south", false);

        assertThat(north.outcome()).isEqualTo(BranchStatus.COMMITTED);
        assertThat(south.outcome()).isEqualTo(BranchStatus.COMMITTED);
        assertThat(rolledBack.outcome()).isEqualTo(BranchStatus.ROLLED_BACK);
        south.delete();
        assertThat(south.outcome()).isEqualTo(BranchStatus.ROLLED_BACK);
    }

    private OutcomeMarkers.Marker call(OutcomeMarkers markers, String tenant, boolean commits) throws Exception {
        BranchId call = new BranchId(
                new TransactionId("00000000000000a1", "00000000000000b1", SEQUENCE.incrementAndGet()), "1.7", "stock");
        manager().begin();
        OutcomeMarkers.Marker marker;
        try (Connection connection = database.dataSource.getConnection()) {
            select(connection, tenant);
            marker = markers.write(call).orElseThrow();
        } catch (Exception e) {
            manager().rollback();
            throw e;
        }
        if (commits) {
            manager().commit();
        } else {
            manager().rollback();
        }
        return marker;
    }

    private XaTransactionManager manager() {
        return rig.manager;
    }

    private static void createTable(String tenant) throws SQLException {
        try (Connection connection = server.dataSource().getConnection()) {
            SqlScript.of(scriptText().replaceAll("\\bdistlock_txn_branch\\b", tenant + ".$0"))
                    .run(connection);
        }
    }

    private static void insertIntoNorth(String branch, String participant, int daysOld) throws SQLException {
        execute(
                """
                INSERT INTO north.distlock_txn_branch (transaction_id, branch, participant, state, created_at, updated_at)
                VALUES ('crashed', '%s', '%s', 'CONFIRMED', CURRENT_TIMESTAMP, CURRENT_TIMESTAMP - INTERVAL '%d' DAY)"""
                        .formatted(branch, participant, daysOld));
    }

    private static void select(Connection connection, String tenant) throws SQLException {
        if (DatabaseServer.isPooled()) {
            try (Statement statement = connection.createStatement()) {
                statement.execute("SET LOCAL search_path = " + tenant);
            }
        } else if (DatabaseServer.isPostgres()) {
            connection.setSchema(tenant);
        } else {
            connection.setCatalog(tenant);
        }
    }

    private static SqlScript script() {
        return SqlScript.of(scriptText());
    }

    private static String scriptText() {
        return SqlScript.read(OutcomeMarkers.class, "/io/distlock/txn/branch-%s.sql".formatted(server.platform()));
    }

    private static void execute(String sql) throws SQLException {
        XaDatabase.execute(server.dataSource(), sql);
    }
}
