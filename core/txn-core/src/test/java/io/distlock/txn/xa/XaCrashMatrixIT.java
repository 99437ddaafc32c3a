package io.distlock.txn.xa;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.TestTimeout;
import io.distlock.devservers.WorkerEvent;
import io.distlock.devservers.WorkerProcess;
import io.distlock.devservers.ZooKeeperServer;
import io.distlock.txn.engine.ProtocolProbe.Point;
import io.distlock.txn.log.jdbc.DecisionLogSchema;
import io.distlock.txn.log.jdbc.JdbcDecisionLogOptions;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import javax.sql.DataSource;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryNTimes;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Kills processes with XA work at points of the protocol, all of them, and starts one that has never heard of it: every transfer is in
 * both databases or in neither, as written down here by hand, and no prepared transaction is left. The profile {@code long} has all
 * points.
 */
@Tag("crash")
@Tag("database")
class XaCrashMatrixIT {

    private static final boolean ALL = Boolean.getBoolean("crash.matrix.all");

    /** What must become of the transfer whose process dies at the point. */
    private static final Map<Point, Boolean> COMMITTED = new LinkedHashMap<>();

    static {
        COMMITTED.put(Point.AFTER_VOTE, false);
        COMMITTED.put(Point.AFTER_DECISION, true);
        COMMITTED.put(Point.AFTER_COMMIT_OF_BRANCH, true);
        if (ALL) {
            COMMITTED.put(Point.BEGUN, false);
            COMMITTED.put(Point.BEFORE_PREPARE, false);
            COMMITTED.put(Point.BEFORE_DECISION, false);
            COMMITTED.put(Point.BEFORE_ROLLBACK_OF_BRANCH, false);
            COMMITTED.put(Point.BEFORE_COMMIT_OF_BRANCH, true);
            COMMITTED.put(Point.BEFORE_COLLECTION, true);
            COMMITTED.put(Point.AFTER_COLLECTION, true);
        }
    }

    private static DatabaseServer server;
    private static ZooKeeperServer zooKeeper;

    private final List<WorkerProcess> workers = new ArrayList<>();

    @BeforeAll
    static void startServers() {
        server = DatabaseServer.start(Map.of("max_connections", "300"));
        zooKeeper = ZooKeeperServer.start();
    }

    @AfterAll
    static void stopServers() {
        zooKeeper.close();
        server.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void freshProcessFinishesWhatTheDeadLeft(boolean riding) throws Exception {
        String prefix = riding ? "riding" : "quorate";
        create(prefix + "_debit");
        create(prefix + "_credit");
        if (riding) {
            DecisionLogSchema.create(
                    database(prefix + "_debit"),
                    JdbcDecisionLogOptions.defaults().tablePrefix());
        }
        Map<Point, WorkerProcess> victims = new LinkedHashMap<>();
        COMMITTED.keySet().forEach(point -> victims.put(point, launch(prefix, "dies-" + point, riding)));
        victims.values().forEach(WorkerProcess::awaitReady);
        victims.forEach((point, victim) -> {
            if (ALL) {
                victim.send("load", "beside-" + point, 50);
            }
            victim.send("die", point);
        });
        victims.values().forEach(WorkerProcess::awaitEnd);
        if (riding) {
            expireLeases(prefix);
        } else {
            expireSessions(prefix);
        }

        WorkerProcess fresh = launch(prefix, "fresh", riding);
        fresh.awaitReady();

        awaitNothingInDoubt(fresh);
        Set<String> debits = entries(prefix + "_debit");
        Set<String> credits = entries(prefix + "_credit");
        assertThat(debits).isEqualTo(credits);
        COMMITTED.forEach((point, committed) -> assertThat(credits.contains(lastTry(victims.get(point), point)))
                .as("committed after a crash at " + point)
                .isEqualTo(committed));
        assertThat(server.preparedTransactions()).isZero();
        assertOutcomesWereTrue(credits);
        fresh.send("load", "after", 3);
        fresh.await("loaded", "after");
        workers.forEach(WorkerProcess::close);
    }

    /** Skips the wait for the leases of the dead workers. Leases are long, so that none expires during a pause. */
    private static void expireLeases(String prefix) throws SQLException {
        XaDatabase.execute(
                database(prefix + "_debit"), "update distlock_txn_lease set lease_until = '2000-01-01 00:00:00'");
    }

    /** Deletes the ephemeral nodes of the dead workers, as the server does when their sessions expire. */
    private static void expireSessions(String prefix) throws Exception {
        String owners = "/" + prefix + "/txn/v1/o";
        try (CuratorFramework client =
                CuratorFrameworkFactory.newClient(zooKeeper.connectString(), new RetryNTimes(5, 200))) {
            client.start();
            for (String owner : client.getChildren().forPath(owners)) {
                client.delete().quietly().forPath(owners + "/" + owner);
            }
        }
    }

    private void assertOutcomesWereTrue(Set<String> entries) {
        workers.stream()
                .flatMap(worker -> worker.told().stream())
                .filter(event -> event.name().equals("outcome"))
                .forEach(event -> {
                    String result = event.value("result");
                    if (!result.equals("InDoubt")) {
                        assertThat(entries.contains(event.value("id")))
                                .as(event.toString())
                                .isEqualTo(result.equals("Committed"));
                    }
                });
    }

    private static void awaitNothingInDoubt(WorkerProcess worker) {
        int[] asked = {0};
        Awaitility.await()
                .atMost(TestTimeout.LIMIT)
                .pollInterval(Duration.ofMillis(300))
                .untilAsserted(() -> {
                    String id = "r" + asked[0]++;
                    worker.send("report", id);
                    WorkerEvent report = worker.await("report", id);
                    assertThat(report.number("doubts")).isZero();
                    assertThat(report.number("open")).isZero();
                    assertThat(report.number("live")).isZero();
                    assertThat(report.value("failure")).isEqualTo("none");
                });
    }

    private WorkerProcess launch(String prefix, String name, boolean riding) {
        WorkerProcess worker = WorkerProcess.launch(
                "xa-" + prefix + "-" + name,
                XaCrashWorker.class,
                List.of("-Xmx96m"),
                Boolean.toString(riding),
                server.jdbcUrl(prefix + "_debit"),
                server.jdbcUrl(prefix + "_credit"),
                zooKeeper.connectString() + "/" + prefix);
        workers.add(worker);
        return worker;
    }

    /** The workers of older releases have short leases, and start another transfer if one is aborted before the point. */
    private static String lastTry(WorkerProcess victim, Point point) {
        return victim.told().stream()
                .filter(event -> event.is("try", point.name()))
                .reduce((first, second) -> second)
                .orElseThrow()
                .value("transfer");
    }

    private static void create(String database) throws SQLException {
        server.createDatabase(database);
        XaDatabase.execute(database(database), "create table entry (transfer varchar(200) primary key)");
    }

    private static Set<String> entries(String database) throws SQLException {
        Set<String> entries = new TreeSet<>();
        try (Connection connection = database(database).getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("select transfer from entry")) {
            while (rows.next()) {
                entries.add(rows.getString(1));
            }
        }
        return entries;
    }

    private static DataSource database(String name) {
        return DatabaseUrl.dataSource(server.jdbcUrl(name));
    }
}
