package io.distlock.txn.autoconfigure.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.TestTimeout;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.RunningEngine;
import io.distlock.txn.autoconfigure.TransactionEngines;
import io.distlock.txn.engine.TransactionState;
import io.distlock.txn.log.jdbc.DecisionLogSchema;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import javax.sql.XAConnection;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.MediaType;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** What an operator of a called service sees and can do while its XA branch waits for an initiator that it cannot reach. */
@Tag("database")
@ExtendWith(OutputCaptureExtension.class)
class InitiatorOutageIT {

    private static final String LOG_TABLES = "distlock_txn_service_";
    private static final int POOL_SIZE = 4;

    /** The services that receive commands and log requests. The others have a closed port. */
    private static final Map<String, URI> REACHABLE = new ConcurrentHashMap<>();

    private static Socket closedPort;
    private static DatabaseServer server;
    private static ConfigurableApplicationContext order;
    private static ConfigurableApplicationContext stock;

    /** An instance of stock that has no memory of the other's branches, as after a restart. */
    private static ConfigurableApplicationContext sibling;

    @BeforeAll
    static void start() throws IOException {
        closedPort = new Socket();
        closedPort.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        server = DatabaseServer.start(
                DatabaseServer.isPostgres() ? Map.of("max_prepared_transactions", "10") : Map.of());
        List.of("order_db", "stock_db", "moved_db").forEach(server::createDatabase);
        jdbc("stock_db").sql("CREATE TABLE reservation (amount INT)").update();
        stock = start("stock", "stock_db");
        sibling = start("stock", "stock_db", "distlock.txn.tcc.initialize-schema=never");
        order = start(
                "order",
                "order_db",
                "distlock.txn.http.targets.stock.url=" + address(stock),
                "distlock.txn.http.targets.stock.connect-timeout=2m");
    }

    @AfterEach
    void finishAndDisconnect() {
        connect(stock);
        engine(order).engine().reports().stream() // those that a failed test left undecided
                .filter(report -> report.state() == TransactionState.ACTIVE)
                .forEach(report -> post(order, report.id().toString(), Map.of("outcome", "ABORT", "reason", "end")));
        eventually(() -> assertThat(server.preparedTransactions()).isZero());
        REACHABLE.clear();
        jdbc("stock_db").sql("DROP TABLE IF EXISTS distlock_txn_branch").update();
    }

    @AfterAll
    static void stop() throws IOException {
        Stream.of(order, sibling, stock).forEach(ConfigurableApplicationContext::close);
        server.close();
        closedPort.close();
    }

    @Test
    void forcedAbortOfACommittedTransactionIsReportedOnBothSides() throws Exception {
        double before = heuristics(sibling);
        BranchId branch = commitWithoutPhaseTwo();
        assertThat(force(stock, branch, "ABORT")).contains("completed-without-log");

        connect(sibling);

        eventually(() -> assertThat(show(order, branch)).contains("rolled-back"));
        assertThat(heuristics(sibling)).isGreaterThan(before);
    }

    @Test
    void forcedCommitOfAnAbortedTransactionIsReportedOnBothSides() {
        double before = heuristics(stock) + heuristics(sibling);
        double beforeInOrder = heuristics(order);
        BranchId branch = leaveUndecided();
        assertThat(force(stock, branch, "COMMIT")).contains("completed-without-log");
        post(order, branch.transaction().toString(), Map.of("outcome", "ABORT", "reason", "incident"));

        REACHABLE.put("order", address(order));

        eventually(() -> {
            assertThat(show(order, branch)).contains("\"outcome\":\"committed\"");
            assertThat(heuristics(order)).isGreaterThan(beforeInOrder);
            assertThat(heuristics(stock) + heuristics(sibling)).isGreaterThan(before);
        });
    }

    @Test
    void forcedCommitOfACommittedTransactionIsAcknowledged() throws Exception {
        BranchId branch = commitWithoutPhaseTwo();
        assertThat(force(stock, branch, "COMMIT")).contains("completed-without-log");

        REACHABLE.put("stock", address(sibling));

        eventually(() -> assertThat(show(order, branch)).isEmpty());
        assertThat(jdbc("stock_db")
                        .sql("SELECT state FROM distlock_txn_branch")
                        .query(String.class)
                        .list())
                .containsExactly("CONFIRMED");
    }

    @Test
    void responseSaysThatAForcedOutcomeWasNotStored() {
        BranchId branch = leaveUndecided();

        // MariaDB keeps the branch on the other instance's connection at first, and the response asks for a retry.
        eventually(() -> assertThat(force(sibling, branch, "ABORT"))
                .contains("completed-without-log", "was not stored", "distlock_txn_branch"));
    }

    @Test
    void endpointHealthAndLogNameTheServiceAndTheRemedy(CapturedOutput log) throws Exception {
        BranchId branch = commitWithoutPhaseTwo();

        eventually(() -> assertThat(show(stock, branch))
                .contains("\"waitingFor\":{\"service\":\"order\"", "Start an instance", "preparedFor", "lastError")
                .contains("\"handler\":\"POST /reservations\"")
                .doesNotContain(", at "));
        assertThat(show(sibling, branch)).doesNotContain("handler");
        assertThat(get(stock, "health/transactions")).contains("\"waitingFor\":[\"order\"]");
        try (ConfigurableApplicationContext unused = start("stock", "stock_db")) { // it has not warned yet
            eventually(() -> assertThat(log.getAll().lines())
                    .filteredOn(line -> line.contains(branch + " stays in doubt"))
                    .anySatisfy(line -> assertThat(line)
                            .containsPattern("waited \\d+ s for service 'order'")
                            .contains("Start an instance")
                            .doesNotContain(", at ")));
        }
    }

    @Test
    void healthRespondsWhileTheApplicationPoolIsExhausted() throws Exception {
        List<Connection> taken = new ArrayList<>();
        try {
            for (int i = 0; i < POOL_SIZE; i++) {
                taken.add(stock.getBean(DataSource.class).getConnection());
            }

            assertThat(get(stock, "health/transactions")).contains("\"status\":\"UP\"");
        } finally {
            taken.forEach(JdbcUtils::closeConnection);
        }
    }

    @Test
    void branchOfAMovedLogIsExplainedAndCanBeCompleted(CapturedOutput log) throws Exception {
        BranchId branch = leaveUndecided();
        DecisionLogSchema.create(source("moved_db"), LOG_TABLES);
        jdbc("moved_db").sql("DELETE FROM " + LOG_TABLES + "log").update();
        jdbc("moved_db")
                .sql("INSERT INTO " + LOG_TABLES + "log (singleton, log_id) VALUES (:singleton, :log_id)")
                .params(jdbc("order_db")
                        .sql("SELECT singleton, log_id FROM " + LOG_TABLES + "log")
                        .query()
                        .singleRow())
                .update();
        BranchId own = new BranchId(branch.transaction(), "9", "order:dataSource");
        prepareInMovedDatabase(own);

        try (ConfigurableApplicationContext moved = start("order", "moved_db")) {
            REACHABLE.put("order", address(moved));

            eventually(() -> assertThat(show(stock, branch)).contains("began in a copy"));
            eventually(() -> assertThat(show(moved, own)).contains("waitingFor", "outside the database 'moved_db'"));
            assertThat(log.getAll())
                    .contains("Declined another service's request")
                    .doesNotContain("Cannot serve");
            assertThat(force(stock, branch, "ABORT")).contains("completed-without-log");
            assertThat(force(moved, own, "ABORT")).contains("completed-without-log");
        }
    }

    private static void prepareInMovedDatabase(BranchId branch) throws Exception {
        jdbc("moved_db").sql("CREATE TABLE entry (amount INT)").update();
        XAConnection session =
                DatabaseUrl.xaDataSource(server.jdbcUrl("moved_db")).getXAConnection();
        try {
            Connection connection = session.getConnection();
            Xid xid = new StoredXid(branch);
            session.getXAResource().start(xid, XAResource.TMNOFLAGS);
            try (Statement insert = connection.createStatement()) {
                insert.executeUpdate("INSERT INTO entry VALUES (1)");
            }
            session.getXAResource().end(xid, XAResource.TMSUCCESS);
            session.getXAResource().prepare(xid);
        } finally {
            session.close();
        }
    }

    private static BranchId commitWithoutPhaseTwo() throws Exception {
        order.getBean(TransactionCoordinator.class).execute(options(), Executors.callable(InitiatorOutageIT::reserve));
        return preparedBranch();
    }

    private static BranchId leaveUndecided() {
        TransactionCoordinator coordinator = order.getBean(TransactionCoordinator.class);
        try (TransactionCoordinator.Scope unused = coordinator.bind(coordinator.begin(options()))) {
            reserve();
        }
        return preparedBranch();
    }

    private static TransactionOptions options() {
        return TransactionOptions.of("order").withTimeout(TestTimeout.NEVER);
    }

    private static void reserve() {
        order.getBean(RestClient.Builder.class)
                .build()
                .post()
                .uri(address(stock) + "/reservations")
                .retrieve()
                .toBodilessEntity();
    }

    private static BranchId preparedBranch() {
        return engine(stock)
                .calls()
                .inDoubt("stock:dataSource", 1)
                .toCompletableFuture()
                .join()
                .get(0)
                .branch();
    }

    private static RunningEngine engine(ConfigurableApplicationContext instance) {
        return instance.getBean(TransactionEngines.class).engine("");
    }

    private static void connect(ConfigurableApplicationContext instanceOfStock) {
        REACHABLE.put("stock", address(instanceOfStock));
        REACHABLE.put("order", address(order));
    }

    private static double heuristics(ConfigurableApplicationContext instance) {
        return instance.getBean(MeterRegistry.class).find("distlock.transaction.heuristic").counters().stream()
                .mapToDouble(Counter::count)
                .sum();
    }

    private static String force(ConfigurableApplicationContext instance, BranchId branch, String outcome) {
        return post(
                instance,
                branch.transaction() + "/" + branch.branch(),
                Map.of("participant", branch.participant(), "outcome", outcome, "reason", "incident", "logLost", true));
    }

    private static String show(ConfigurableApplicationContext instance, BranchId branch) {
        return get(instance, "transactions/" + branch.transaction());
    }

    private static String get(ConfigurableApplicationContext instance, String path) {
        return body(RestClient.create().get().uri(address(instance) + "/actuator/" + path));
    }

    private static String post(ConfigurableApplicationContext instance, String path, Map<String, Object> body) {
        return body(RestClient.create()
                .post()
                .uri(address(instance) + "/actuator/transactions/" + path)
                .contentType(MediaType.APPLICATION_JSON)
                .body(body));
    }

    private static String body(RestClient.RequestHeadersSpec<?> request) {
        String body = request.retrieve()
                .onStatus(HttpStatusCode::isError, (sent, response) -> {})
                .body(String.class);
        return body == null ? "" : body;
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(TestTimeout.LIMIT).untilAsserted(assertion);
    }

    private static URI address(ConfigurableApplicationContext instance) {
        return URI.create("http://127.0.0.1:" + instance.getEnvironment().getRequiredProperty("local.server.port"));
    }

    private static JdbcClient jdbc(String database) {
        return JdbcClient.create(source(database));
    }

    private static DataSource source(String database) {
        return DatabaseUrl.dataSource(server.jdbcUrl(database));
    }

    private static ConfigurableApplicationContext start(String service, String database, String... properties) {
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.SERVLET)
                .properties(
                        "spring.application.name=" + service,
                        "spring.main.banner-mode=off",
                        "spring.docker.compose.enabled=false",
                        "spring.datasource.url=" + server.jdbcUrl(database),
                        "spring.datasource.hikari.maximum-pool-size=" + POOL_SIZE,
                        "server.address=127.0.0.1",
                        "server.port=0",
                        "server.shutdown=immediate",
                        "logging.level.io.distlock.txn.recovery=warn",
                        "logging.level.io.distlock.txn.remote=warn",
                        "management.endpoints.web.exposure.include=health,transactions",
                        "management.endpoint.health.show-details=always",
                        "management.endpoint.transactions.access=unrestricted",
                        "distlock.initialize-schema=always",
                        "distlock.txn.log.type=jdbc",
                        "distlock.txn.log.scope=service",
                        "distlock.txn.xa.enabled=true",
                        "distlock.txn.http.enabled=true",
                        "distlock.txn.http.secret=" + Pod.SECRET,
                        "distlock.txn.http.services=order,stock",
                        "distlock.txn.completion-timeout=100ms",
                        "distlock.txn.shutdown-timeout=100ms",
                        "distlock.txn.recovery.interval=200ms",
                        "distlock.txn.recovery.look-after=200ms")
                .properties(DatabaseServer.isPostgres() ? Map.of("spring.datasource.username", "postgres") : Map.of())
                .properties(properties)
                .run();
    }

    private record StoredXid(BranchId branch) implements Xid {

        @Override
        public int getFormatId() {
            return 0x6473_6c6b;
        }

        @Override
        public byte[] getGlobalTransactionId() {
            return branch.transaction().toString().getBytes(StandardCharsets.US_ASCII);
        }

        @Override
        public byte[] getBranchQualifier() {
            return (branch.branch() + "/" + branch.participant()).getBytes(StandardCharsets.US_ASCII);
        }
    }

    @EnableAutoConfiguration
    @Import(Reservations.class)
    static class Application {

        @Bean
        TargetAddresses addresses() {
            URI closed = URI.create("http://127.0.0.1:" + closedPort.getLocalPort());
            return (service, base) -> REACHABLE.getOrDefault(service, closed);
        }

        @Bean
        MeterRegistry meters() {
            return new SimpleMeterRegistry();
        }
    }

    @RestController
    static class Reservations {

        private final JdbcClient jdbc;

        Reservations(DataSource dataSource) {
            this.jdbc = JdbcClient.create(dataSource);
        }

        @PostMapping("/reservations")
        @Transactional
        public void reserve() {
            jdbc.sql("INSERT INTO reservation VALUES (1)").update();
        }
    }
}
