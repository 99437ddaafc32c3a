package io.distlock.messages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TcpProxy;
import io.distlock.devservers.TestTimeout;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.MediaType;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.web.client.RestClient;
import tools.jackson.databind.JsonNode;

/** What holds on every broker, with an initiating and a called service. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class MessagesContract<B extends TestBroker> {

    private static final String TRACE = "0af7651916cd43dd8448eb211c80319c";

    private final RestClient http = RestClient.builder()
            .defaultStatusHandler(status -> true, (request, response) -> {})
            .build();

    B broker;
    Deployment deployment;
    ConfigurableApplicationContext order;
    private ConfigurableApplicationContext warehouse;

    abstract B startBroker();

    /** The consumer of the manual's recipe, which reads the destination {@code orders}. */
    abstract Class<?> consumer();

    @BeforeAll
    void start() {
        broker = startBroker();
        broker.declare("orders");
        deployment = new Deployment();
        List<String> connection = broker.arguments(broker.port());
        order = Shop.start(deployment.arguments(Deployment.ORDER, connection));
        warehouse = Shop.start(deployment.arguments(Deployment.WAREHOUSE, connection), consumer());
    }

    @AfterAll
    void stop() {
        order.close();
        warehouse.close();
        deployment.close();
        broker.close();
    }

    @Test
    void messagesOfBothServicesArriveInOrderWithKeyHeadersAndTrace() {
        broker.declare("committed");
        List<String> many = IntStream.range(0, 70).mapToObj(i -> "order-" + i).toList();

        assertThat(place(new Shop.Order("committed", many, List.of("打包 1", "打包 2"), false)))
                .isEqualTo(200);

        deployment.awaitQuiet();
        List<TestBroker.Received> received = broker.received("committed");
        assertThat(bodies(received, "order")).isEqualTo(many);
        assertThat(bodies(received, "打包")).containsExactly("打包 1", "打包 2");
        assertThat(received.stream().map(TestBroker.Received::id).distinct()).hasSize(72);
        assertThat(received).allSatisfy(message -> {
            assertThat(message.key()).isEqualTo("committed");
            assertThat(message.headers()).containsEntry("tenant", "größe");
            assertThat(message.headers().get("traceparent")).contains(TRACE);
        });
    }

    @Test
    void nothingArrivesAfterARollback() {
        broker.declare("rolled-back");

        assertThat(place(new Shop.Order("rolled-back", List.of("a"), List.of("b"), true)))
                .isEqualTo(409);

        deployment.awaitQuiet();
        assertThat(broker.received("rolled-back")).isEmpty();
    }

    @Test
    void oversizedMessageOfTheCalledServiceRollsEverythingBack() {
        broker.declare("oversized");

        assertThat(place(new Shop.Order("oversized", List.of("a"), List.of("x".repeat(800_000)), false)))
                .isEqualTo(500);

        deployment.awaitQuiet();
        assertThat(broker.received("oversized")).isEmpty();
        assertThat(deployment
                        .database(Deployment.ORDER)
                        .sql("SELECT 1 FROM journal WHERE order_id = 'oversized'")
                        .query()
                        .listOfRows())
                .isEmpty();
    }

    @Test
    void largeMessageWithinTheLimitArrives() {
        broker.declare("large");
        String body = "x".repeat(750_000);

        assertThat(place(new Shop.Order("large", List.of(body), List.of(), false)))
                .isEqualTo(200);

        deployment.awaitQuiet();
        assertThat(bodies(broker.received("large"), "x")).containsExactly(body);
    }

    @Test
    void unroutableMessageIsShownAndRetriedUntilItsDestinationExists() {
        assertThat(place(new Shop.Order("created-late", List.of("a"), List.of(), false)))
                .isEqualTo(200);

        assertThat(awaitUndelivered("created-late").path("branches").toString()).contains("messages:order", "sending");
        await().atMost(TestTimeout.LIMIT)
                .until(() -> order.getBean(MeterRegistry.class)
                                .get("distlock.transaction.messages.pending.age")
                                .gauge()
                                .value()
                        > 0);

        broker.declare("created-late");
        deployment.awaitQuiet();
        assertThat(bodies(broker.received("created-late"), "")).containsExactly("a");
    }

    @Test
    void operatorDiscardsAMessageThatCanNeverBeDelivered() {
        assertThat(place(new Shop.Order("misspelled", List.of("a"), List.of(), false)))
                .isEqualTo(200);
        JsonNode transaction = awaitUndelivered("misspelled");

        assertThat(settle(transaction, "ABORT")).isEqualTo("commit-stands");
        assertThat(settle(transaction, "COMMIT")).isEqualTo("settled");

        deployment.awaitQuiet();
    }

    @Test
    void transactionsCommitDuringAnOutageAndTheirMessagesArriveAfterIt() {
        broker.declare("outage");
        try (TcpProxy network = TcpProxy.start("127.0.0.1", broker.port())) {
            network.partition();
            order.close();
            order = Shop.start(deployment.arguments(Deployment.ORDER, broker.arguments(network.port())));

            assertThat(place(new Shop.Order("outage", List.of("a", "b"), List.of(), false)))
                    .isEqualTo(200);
            awaitUndelivered("outage");

            network.heal();
            deployment.awaitQuiet();
            assertThat(bodies(broker.received("outage"), "")).containsExactly("a", "b");
        } finally {
            order.close();
            order = Shop.start(deployment.arguments(Deployment.ORDER, broker.arguments(broker.port())));
        }
    }

    /** Restoring the stored row makes the relay deliver the same message again, as after a crash. */
    @Test
    void consumerOfTheRecipeProcessesARedeliveredMessageOnce() {
        JdbcClient consumed = deployment.database(Deployment.WAREHOUSE);
        consumed.sql("CREATE TABLE shipment (order_id TEXT)").update();
        JdbcClient stored = deployment.database(Deployment.ORDER);
        stored.sql("CREATE TABLE sent AS SELECT * FROM distlock_txn_message LIMIT 0")
                .update();
        stored.sql("CREATE RULE keep AS ON DELETE TO distlock_txn_message DO ALSO INSERT INTO sent SELECT OLD.*")
                .update();
        place(new Shop.Order("orders", List.of("first"), List.of(), false));
        deployment.awaitQuiet();
        stored.sql("DROP RULE keep ON distlock_txn_message").update();

        int restored = stored.sql("INSERT INTO distlock_txn_message SELECT * FROM sent ")
                .update();
        deployment.awaitQuiet();
        place(new Shop.Order("orders", List.of("second"), List.of(), false));

        assertThat(restored).isOne();
        await().atMost(TestTimeout.LIMIT).untilAsserted(() -> assertThat(consumed.sql("SELECT order_id FROM shipment")
                        .query(String.class)
                        .list())
                .containsExactly("first", "second"));
    }

    JsonNode awaitUndelivered(String destination) {
        return await().atMost(TestTimeout.LIMIT)
                .until(
                        () -> get("/actuator/transactions")
                                .path("transactions")
                                .valueStream()
                                .filter(transaction ->
                                        transaction.path("state").asString().equals("sending"))
                                .filter(transaction -> transaction.findValuesAsString("lastError").stream()
                                        .anyMatch(error -> error.contains(destination)))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private int place(Shop.Order request) {
        return http.post()
                .uri(deployment.url(Deployment.ORDER) + "/orders")
                .header("traceparent", "00-" + TRACE + "-b7ad6b7169203331-01")
                .body(request)
                .retrieve()
                .toBodilessEntity()
                .getStatusCode()
                .value();
    }

    private JsonNode get(String path) {
        return Objects.requireNonNull(http.get()
                .uri(deployment.url(Deployment.ORDER) + path)
                .retrieve()
                .body(JsonNode.class));
    }

    private String settle(JsonNode transaction, String outcome) {
        JsonNode branch = transaction.path("branches").path(0);
        JsonNode response = http.post()
                .uri(
                        deployment.url(Deployment.ORDER) + "/actuator/transactions/{id}/{branch}",
                        transaction.path("id").asString(),
                        branch.path("branch").asString())
                .contentType(MediaType.APPLICATION_JSON)
                .body(Map.of(
                        "participant", branch.path("participant").asString(), "outcome", outcome, "reason", "typo"))
                .retrieve()
                .body(JsonNode.class);
        return Objects.requireNonNull(response).path("result").asString();
    }

    /** Without redeliveries, which a pause longer than the short retry interval of these tests can cause. */
    private static List<String> bodies(List<TestBroker.Received> received, String prefix) {
        return received.stream()
                .distinct()
                .map(TestBroker.Received::body)
                .filter(body -> body.startsWith(prefix))
                .toList();
    }
}
