package io.distlock.txn.autoconfigure.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.ReplicatedDatabase;
import io.distlock.devservers.TcpProxy;
import io.distlock.devservers.TestTimeout;
import io.distlock.txn.Completion;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.TransactionEngines;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.web.client.RestClient;
import tools.jackson.databind.JsonNode;

/**
 * What an operator sees of a commit that no instance confirms, because its commands reach only an instance on a copy of the database. It is
 * one scenario, because the initiator first waits 20 seconds for a witness.
 */
@ExtendWith(OutputCaptureExtension.class)
class UnconfirmedDecisionIT {

    private static final TransactionOptions OPTIONS =
            TransactionOptions.of("order").withTimeout(TestTimeout.NEVER);

    private final ReplicatedDatabase pair = ReplicatedDatabase.asynchronous();
    private final DatabaseServer server = pair.writable();
    private final JdbcClient reservations = JdbcClient.create(server.dataSource());
    private final Deque<ConfigurableApplicationContext> instances = new ArrayDeque<>();
    private final Map<String, URI> commanded = new ConcurrentHashMap<>();

    private TcpProxy unavailable;
    private ConfigurableApplicationContext stock;
    private ConfigurableApplicationContext order;

    @BeforeEach
    void start() {
        unavailable = TcpProxy.start(server.host(), server.port());
        unavailable.partition();
        server.createDatabase("order_db");
        reservations.sql("CREATE TABLE reservation (amount INT)").update();
        pair.awaitStandby();
        pair.promote();
        stock = startInstance("stock", server.jdbcUrl(), "distlock.txn.recovery.interval=1h");
        commanded.put("stock", address(startInstance("stock", pair.writable().jdbcUrl())));
        order = startInitiator("30d");
        commanded.put("order", address(order));
    }

    @AfterEach
    void stop() {
        instances.forEach(ConfigurableApplicationContext::close);
        unavailable.close();
        pair.close();
    }

    @Test
    void decisionIsKeptQuietlyUntilItExpires(CapturedOutput output) throws Exception {
        int startup = output.length();
        String kept = placeOrder(OPTIONS);
        ConfigurableApplicationContext successor = startInitiator("1s");

        assertShownAsUnconfirmed(kept);
        assertThat(output).containsPattern("INFO.*" + kept + " is unconfirmed.*name=\"order\"");
        assertNoAlert(output.toString().substring(startup));
        assertOpenDecisionIsListedFirst(successor);
        assertBranchCommitsFromTheLog(kept);

        order.close();
        eventually(() -> {
            assertThat(output).containsPattern("INFO.*unconfirmed COMMIT of transaction " + kept + " has expired");
            assertThat(listed(successor, 10)).isEmpty();
            assertThat(unconfirmed(successor)).isZero();
        });
    }

    private void assertShownAsUnconfirmed(String id) {
        eventually(() ->
                assertThat(unconfirmed(order) > 0 || listed(order, 1).isEmpty()).isTrue());
        assertThat(listed(order, 10)).as("kept decisions").containsExactly(id);
        assertThat(unconfirmed(order)).isOne();
        JsonNode transaction = get(order, "transactions/" + id);
        assertThat(transaction.path("state").asString()).isEqualTo("unconfirmed");
        assertThat(transaction.path("name").asString()).isEqualTo("order");
        assertThat(transaction.at("/branches/0/state").asString()).isEqualTo("unconfirmed");
        assertThat(transaction.required("decision").path("heuristics")).isEmpty();
    }

    private void assertNoAlert(String output) {
        assertThat(output.lines())
                .filteredOn(line -> line.contains("WARN") || line.contains("ERROR"))
                .isEmpty();
        for (ConfigurableApplicationContext instance : instances) {
            assertThat(get(instance, "health/transactions").path("status").asString())
                    .isEqualTo("UP");
            assertThat(instance.getBean(MeterRegistry.class)
                            .find("distlock.transaction.heuristic")
                            .counters())
                    .allMatch(counter -> counter.count() == 0);
        }
    }

    /** The observer knows both decisions only from the log, where the kept one comes first. */
    private void assertOpenDecisionIsListedFirst(ConfigurableApplicationContext observer) throws Exception {
        commanded.remove("stock");
        String open = placeOrder(OPTIONS.withCompletion(Completion.ASYNC));

        eventually(() -> assertThat(listed(observer, 1)).containsExactly(open));

        commanded.put("stock", address(stock));
        eventually(() -> assertThat(listed(observer, 10)).doesNotContain(open));
    }

    private void assertBranchCommitsFromTheLog(String id) {
        assertThat(server.preparedTransactions()).isOne();

        eventually(() -> {
            stock.getBean(TransactionEngines.class)
                    .engine("")
                    .recovery()
                    .pass()
                    .toCompletableFuture()
                    .join();
            assertThat(server.preparedTransactions()).isZero();
        });

        assertThat(reservations.sql("SELECT amount FROM reservation").query().listOfRows())
                .hasSize(2);
        assertThat(listed(order, 10)).contains(id);
    }

    private String placeOrder(TransactionOptions options) throws Exception {
        TransactionCoordinator coordinator = order.getBean(TransactionCoordinator.class);
        return coordinator.execute(options, () -> {
            order.getBean(RestClient.Builder.class)
                    .build()
                    .post()
                    .uri(address(stock) + "/reservations")
                    .retrieve()
                    .toBodilessEntity();
            return coordinator.current().orElseThrow().id().toString();
        });
    }

    private static double unconfirmed(ConfigurableApplicationContext instance) {
        return instance.getBean(MeterRegistry.class).find("distlock.transaction.unconfirmed").gauges().stream()
                .mapToDouble(Gauge::value)
                .sum();
    }

    private static List<String> listed(ConfigurableApplicationContext instance, int limit) {
        return get(instance, "transactions?limit=" + limit)
                .required("transactions")
                .valueStream()
                .map(transaction -> transaction.path("id").asString())
                .toList();
    }

    private static JsonNode get(ConfigurableApplicationContext instance, String path) {
        return RestClient.create()
                .get()
                .uri(address(instance) + "/actuator/" + path)
                .retrieve()
                .body(JsonNode.class);
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(TestTimeout.LIMIT).untilAsserted(assertion);
    }

    private static URI address(ConfigurableApplicationContext instance) {
        return URI.create("http://127.0.0.1:" + instance.getEnvironment().getRequiredProperty("local.server.port"));
    }

    private ConfigurableApplicationContext startInitiator(String keepUnconfirmed) {
        return startInstance(
                "order",
                server.jdbcUrl("order_db"),
                "distlock.txn.recovery.keep-unconfirmed=" + keepUnconfirmed,
                "distlock.txn.http.targets.stock.url=" + address(stock),
                "distlock.txn.http.targets.stock.connect-timeout=" + TestTimeout.LIMIT);
    }

    private ConfigurableApplicationContext startInstance(String service, String url, String... properties) {
        TargetAddresses addresses =
                (target, base) -> commanded.getOrDefault(target, URI.create("http://127.0.0.1:" + unavailable.port()));
        ConfigurableApplicationContext instance = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.SERVLET)
                .initializers(context -> context.getBeanFactory().registerSingleton("addresses", addresses))
                .properties(
                        "spring.application.name=" + service,
                        "spring.main.banner-mode=off",
                        "spring.docker.compose.enabled=false",
                        "spring.datasource.url=" + url,
                        "spring.datasource.username=postgres",
                        "spring.datasource.hikari.minimum-idle=1",
                        "server.address=127.0.0.1",
                        "server.port=0",
                        "server.shutdown=immediate",
                        "logging.level.io.distlock.txn=info",
                        "management.endpoints.web.exposure.include=health,transactions",
                        "management.endpoint.health.show-details=always",
                        "distlock.initialize-schema=always",
                        "distlock.txn.services=order,stock",
                        "distlock.txn.secret=" + Pod.SECRET,
                        "distlock.txn.log.jdbc.lease=1h",
                        "distlock.txn.log.jdbc.step-timeout=" + TestTimeout.LIMIT,
                        "distlock.txn.shutdown-timeout=100ms",
                        "distlock.txn.recovery.interval=200ms",
                        "distlock.txn.recovery.look-after=200ms")
                .properties(properties)
                .run();
        instances.push(instance);
        return instance;
    }

    @EnableAutoConfiguration
    @Import({InitiatorOutageIT.Reservations.class, SimpleMeterRegistry.class})
    static class Application {}
}
