package io.distlock.txn.autoconfigure.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.springframework.transaction.support.TransactionSynchronization.STATUS_COMMITTED;
import static org.springframework.transaction.support.TransactionSynchronization.STATUS_ROLLED_BACK;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.TestTimeout;
import io.distlock.devservers.WorkerEvent;
import io.distlock.devservers.WorkerProcess;
import io.distlock.txn.TransactionId;
import io.distlock.txn.log.DecisionCodec;
import io.distlock.txn.spi.DecisionRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Three services with service logs call each other while their instances are killed and replaced by another version or mode. Only {@code
 * tests/compatibility/released} runs it; workers whose names begin with {@code old} use the released build.
 */
@Tag("database")
class RollingServiceUpdate {

    private static final String SECRET = "0123456789abcdef0123456789abcdef";

    private enum Version {
        OLD_JTA,
        OLD_JOINED,
        JTA,
        JOINED;

        boolean isReleased() {
            return this == OLD_JTA || this == OLD_JOINED;
        }

        boolean isJoined() {
            return this == OLD_JOINED || this == JOINED;
        }
    }

    private final List<String> committed = new ArrayList<>();
    private final Set<TransactionId> kept = new HashSet<>();
    private DatabaseServer server;
    private JdbcTemplate archive;
    private Service order;
    private Service stock;
    private Service account;
    private List<Service> services;
    private int transactions;

    @BeforeEach
    void start() throws IOException {
        server = DatabaseServer.start(Map.of("max_connections", "200"));
        server.createDatabase("archive_db");
        archive = new JdbcTemplate(DatabaseUrl.dataSource(server.jdbcUrl("archive_db")));
        archive.execute("CREATE TABLE entry (id VARCHAR(20) PRIMARY KEY)");
        order = new Service("order");
        stock = new Service("stock");
        account = new Service("account");
        services = List.of(order, stock, account);
        order.launch(Version.OLD_JTA);
        stock.launch(Version.OLD_JOINED);
        account.launch(Version.JOINED);
        services.forEach(Service::awaitReady);
    }

    @AfterEach
    void stop() {
        services.forEach(Service::close);
        server.close();
    }

    @Test
    void transactionsStayAtomicDuringAnUpgradeAndADowngrade() {
        replace(order, Version.JTA, stock);
        assertThat(services)
                .extracting(service -> service.version)
                .containsExactly(Version.JTA, Version.OLD_JOINED, Version.JOINED);
        services.forEach(this::commitAndRollBack);
        replace(stock, Version.JOINED, order);
        replace(account, Version.OLD_JOINED, stock);
        replace(order, Version.OLD_JTA, account);
        replace(stock, Version.OLD_JOINED, order);
        services.forEach(this::commitAndRollBack);
    }

    private void commitAndRollBack(Service initiator) {
        String commits = begin(initiator);
        String rollsBack = begin(initiator);

        commit(initiator, commits);
        rollBack(initiator, rollsBack);

        awaitOutcomes();
        awaitDecisions(decision -> false);
        assertCallbacks(initiator, commits, rollsBack);
    }

    /** Kills an instance while it initiates two transactions and has prepared branches of two others. */
    private void replace(Service victim, Version version, Service peer) {
        String decided = begin(victim);
        String undecided = begin(victim);
        String peerCommits = begin(peer);
        String peerRollsBack = begin(peer);
        services.forEach(service -> service.address.way = (gateway, request, isOrder) -> null);
        // A query that is still on its way would read the decision.
        services.forEach(service -> await().atMost(TestTimeout.LIMIT).until(service.address::isIdle));
        commit(victim, decided);

        victim.process.kill();
        victim.launch(version);
        commit(peer, peerCommits);
        rollBack(peer, peerRollsBack);
        victim.awaitReady();
        long inArchive = 2
                * Stream.of(victim, peer)
                        .filter(initiator -> !initiator.equals(stock))
                        .count();
        assertThat(server.preparedTransactions()).as("branches to recover").isEqualTo(8 + inArchive);
        services.forEach(service -> service.address.way = Gateway.STRAIGHT);

        awaitOutcomes();
        awaitDecisions(DecisionRecord::isUnconfirmed);
        assertCallbacks(victim, decided, undecided);
    }

    private static void assertCallbacks(Service initiator, String commits, String rollsBack) {
        for (Service called : initiator.peers()) {
            assertThat(called.callbackStatus(commits)).as(called.name).isEqualTo(STATUS_COMMITTED);
            assertThat(called.callbackStatus(rollsBack)).as(called.name).isEqualTo(STATUS_ROLLED_BACK);
        }
    }

    /** Returns when the called services have prepared their branches. */
    private String begin(Service initiator) {
        String id = initiator.name + "-" + ++transactions;
        initiator.process.send("begin", id);
        await().atMost(TestTimeout.LIMIT)
                .until(() -> initiator.process.hasTold("called", id) || initiator.process.hasTold("ended", id));
        assertThat(initiator.process.told()).as("call of " + id).noneMatch(event -> event.is("ended", id));
        return id;
    }

    private void commit(Service initiator, String id) {
        initiator.process.send("commit", id);
        assertThat(initiator.process.await("ended", id).value("result")).isEqualTo("committed");
        committed.add(id);
    }

    private static void rollBack(Service initiator, String id) {
        initiator.process.send("rollback", id);
        assertThat(initiator.process.await("ended", id).value("result")).isEqualTo("rolled-back");
    }

    private void awaitOutcomes() {
        await().atMost(TestTimeout.LIMIT).untilAsserted(() -> {
            assertThat(server.preparedTransactions()).as("prepared branches").isZero();
            assertThat(archive.queryForList("SELECT id FROM entry", String.class))
                    .as("entries of the second database of stock")
                    .containsExactlyInAnyOrderElementsOf(committed.stream()
                            .filter(id -> !id.startsWith(stock.name))
                            .toList());
            for (Service service : services) {
                assertThat(service.jdbc.queryForList("SELECT id FROM entry", String.class))
                        .as("entries of " + service.name)
                        .containsExactlyInAnyOrderElementsOf(committed);
            }
        });
    }

    /** Waits until every COMMIT since the previous call is deleted or may stay. */
    private void awaitDecisions(Predicate<DecisionRecord> mayStay) {
        for (Service service : services) {
            await().atMost(TestTimeout.LIMIT).untilAsserted(() -> assertThat(service.commitDecisions())
                    .as("unacknowledged decisions of " + service.name)
                    .allMatch(decision -> kept.contains(decision.transaction()) || mayStay.test(decision)));
            service.commitDecisions().forEach(decision -> kept.add(decision.transaction()));
        }
    }

    /** A database, an address, and one instance at a time. */
    private final class Service {

        private final String name;
        private final String url;
        private final JdbcTemplate jdbc;
        private final Gateway address;
        private WorkerProcess process;
        private Version version;
        private int instances;

        Service(String name) throws IOException {
            server.createDatabase(name + "_db");
            this.name = name;
            this.url = server.jdbcUrl(name + "_db");
            this.jdbc = new JdbcTemplate(DatabaseUrl.dataSource(url));
            this.address = new Gateway();
            jdbc.execute("CREATE TABLE entry (id VARCHAR(20) PRIMARY KEY)");
        }

        List<Service> peers() {
            return services.stream().filter(service -> !service.equals(this)).toList();
        }

        void launch(Version nextVersion) {
            Class<?> main = ServiceWorker.class;
            List<String> properties = new ArrayList<>(List.of(
                    "test.bare=true",
                    "test.peers="
                            + peers().stream().map(peer -> peer.address.url()).collect(Collectors.joining(",")),
                    "test.peer-names=" + peers().stream().map(peer -> peer.name).collect(Collectors.joining(",")),
                    "spring.application.name=" + name,
                    "spring.main.banner-mode=off",
                    "spring.docker.compose.enabled=false",
                    "spring.datasource.url=" + url,
                    "spring.datasource.hikari.minimum-idle=1",
                    "logging.level.io.distlock.txn=warn",
                    "server.address=127.0.0.1",
                    "server.port=0",
                    "distlock.initialize-schema=always",
                    "distlock.txn.completion-timeout=500ms",
                    "distlock.txn.recovery.interval=500ms",
                    "distlock.txn.recovery.patience=1h",
                    "distlock.txn.http.clock-skew=0s"));
            properties.addAll(
                    nextVersion.isJoined()
                            ? List.of("distlock.txn.services=order,stock,account", "distlock.txn.secret=" + SECRET)
                            : List.of(
                                    "distlock.txn.log.scope=service",
                                    "distlock.txn.xa.enabled=true",
                                    "distlock.txn.http.enabled=true",
                                    "distlock.txn.http.secret=" + SECRET));
            if (nextVersion.isJoined()) {
                // With the outbox as a second store, a successor acknowledges COMMIT only if it recognizes the
                // fingerprint.
                properties.add("distlock.txn.messages.enabled=true");
                if (equals(stock)) { // with two databases, its votes name each of them
                    main = ArchivingWorker.class;
                    properties.add("test.archive.jdbc-url=" + server.jdbcUrl("archive_db"));
                    properties.add("test.archive.minimum-idle=1");
                }
            }
            for (Service peer : peers()) {
                properties.add("distlock.txn.http.targets.%s.url=%s".formatted(peer.name, peer.address.url()));
                properties.add("distlock.txn.http.targets.%s.connect-timeout=2m".formatted(peer.name));
            }
            if (DatabaseServer.isPostgres()) {
                properties.add("spring.datasource.username=postgres");
                properties.add("test.archive.username=postgres");
            }
            version = nextVersion;
            process = WorkerProcess.launch(
                    "%s-%s-%d".formatted(version.name().toLowerCase(Locale.ROOT).replace('_', '-'), name, ++instances),
                    main,
                    List.of(),
                    properties.toArray(String[]::new));
        }

        void awaitReady() {
            WorkerEvent ready = process.await("ready", "service");
            assertThat(Boolean.parseBoolean(ready.value("released")))
                    .as("whether the %s instance of %s runs on the released build", version, name)
                    .isEqualTo(version.isReleased());
            address.pods.clear();
            address.pods.add((int) ready.number("port"));
        }

        List<DecisionRecord> commitDecisions() {
            return jdbc.query(
                    "SELECT log_id, incarnation, seq, content FROM distlock_txn_service_log, distlock_txn_service_decision WHERE decision = 'COMMIT'",
                    (row, number) -> new DecisionCodec()
                            .decode(
                                    new TransactionId(row.getString(1), row.getString(2), row.getLong(3)),
                                    row.getString(4)));
        }

        long callbackStatus(String id) {
            return process.await("completed", id).number("status");
        }

        void close() {
            process.close();
            address.close();
        }
    }
}
