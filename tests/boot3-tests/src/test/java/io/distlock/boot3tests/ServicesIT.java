package io.distlock.boot3tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.jayway.jsonpath.JsonPath;
import io.distlock.boot3tests.billing.BillingApplication;
import io.distlock.boot3tests.registry.RegistryApplication;
import io.distlock.boot3tests.shop.ShopApplication;
import io.distlock.boot3tests.shop.ShopApplication.Card;
import io.distlock.boot3tests.shop.ShopApplication.Checkout;
import io.distlock.boot3tests.shop.ShopApplication.Seats;
import io.distlock.boot3tests.shop.ShopApplication.Warehouse;
import io.distlock.boot3tests.warehouse.WarehouseApplication;
import io.distlock.boot3tests.warehouse.WarehouseApplication.Turnstile;
import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.FreePorts;
import io.distlock.devservers.PostgresServer;
import io.distlock.devservers.RedisServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import io.distlock.txn.messaging.KafkaMessage;
import io.distlock.txn.messaging.TransactionalMessages;
import io.distlock.txn.remote.RemoteHeaders;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.web.client.RestTemplateBuilder;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;

/** Transactions among two Spring Boot 3.5 services, which find each other through Eureka, and a Spring Boot 4 service. */
@ExtendWith(OutputCaptureExtension.class)
class ServicesIT {

    private static final int WAREHOUSE_THREADS = 4;
    private static final Resources resources = new Resources();
    private static final Http warehouseHttp = new Http(FreePorts.next());
    private static final Http shopHttp = new Http(FreePorts.next());
    private static final Http billing = new Http(FreePorts.next());
    private static final EmbeddedKafkaKraftBroker kafka = new EmbeddedKafkaKraftBroker(1, 1, "orders");

    private static PostgresServer server;
    private static RedisServer redis;
    private static ServiceProcess billingProcess;
    private static ConfigurableApplicationContext warehouse;
    private static ConfigurableApplicationContext shop;
    private static Checkout checkout;

    @BeforeAll
    static void start() throws IOException {
        Http registry = new Http(FreePorts.next());
        String zone = "eureka.client.service-url.defaultZone=" + registry.url() + "/eureka/";
        ServiceProcess eureka = resources.add(launchEureka(registry, zone));
        server = resources.add(PostgresServer.start());
        redis = resources.add(RedisServer.start());
        billingProcess = resources.add(ServiceProcess.launch(
                "billing",
                BillingApplication.class.getName(),
                ClassPaths.with(
                        List.of(ClassPaths.TESTS), ClassPaths.boot4().stream().filter(jar -> !jar.toString()
                                .contains("grpc"))),
                service(
                        "billing",
                        billing,
                        "spring.main.banner-mode=console",
                        "distlock.txn.http.targets.shop.connect-timeout=2m",
                        "distlock.txn.http.targets.warehouse.connect-timeout=2m",
                        target("shop", shopHttp),
                        target("warehouse", warehouseHttp))));
        kafka.adminTimeout((int) TestTimeout.SECONDS).afterPropertiesSet();
        resources.<AutoCloseable>add(kafka::destroy);
        eureka.awaitStart();
        warehouse = resources.run(
                WarehouseApplication.class,
                boot3Service(
                        "warehouse",
                        warehouseHttp,
                        zone,
                        "server.tomcat.threads.max=" + WAREHOUSE_THREADS,
                        "server.tomcat.threads.min-spare=1"));
        shop = resources.run(
                ShopApplication.class,
                boot3Service(
                        "shop",
                        shopHttp,
                        zone,
                        "distlock.txn.messages.enabled=true",
                        "spring.kafka.bootstrap-servers=" + kafka.getBrokersAsString()));
        checkout = shop.getBean(Checkout.class);
        billingProcess.awaitStart();
        await().until(() ->
                !shop.getBean(DiscoveryClient.class).getInstances("warehouse").isEmpty());
    }

    @AfterAll
    static void stop() throws Exception {
        resources.closeAll();
    }

    @ParameterizedTest
    @ValueSource(strings = {"jpa", "mybatis"})
    void feignCallJoins(String library) {
        assertJoins("warehouse", library, id -> shop.getBean(Warehouse.class).add(library, id));
    }

    @Test
    void loadBalancedRestTemplateJoins() {
        assertJoins("warehouse", "balanced", id -> shop.getBean(RestTemplate.class)
                .postForLocation("http://warehouse/jpa?id={id}", null, id));
    }

    @Test
    void restTemplateJoinsASpringBoot4Service() throws IOException {
        RestTemplate template = shop.getBean(RestTemplateBuilder.class).build();

        assertJoins(
                "billing", "template", id -> template.postForLocation(billing.url() + "/invoices?id={id}", null, id));
        assertThat(billingProcess.output()).contains("(v4.");
    }

    @Test
    void restClientJoins() {
        RestClient client = restClient(billing);

        assertJoins(
                "billing",
                "client",
                id -> client.post().uri("/invoices?id={id}", id).retrieve().toBodilessEntity());
    }

    /** The warehouse runs on Tomcat 10.1, and billing on Tomcat 11. */
    @ParameterizedTest
    @CsvSource({"warehouse, forward", "warehouse, include", "billing, forward", "billing, include"})
    void dispatchedHandlerJoins(String service, String kind) {
        String alone = dispatch(service, kind, kind + "-alone");

        assertThat(alone).startsWith("200").contains("书");
        assertJoins(service, kind, id -> assertThat(dispatch(service, kind, id)).isEqualTo(alone));
    }

    @ParameterizedTest
    @CsvSource({
        "warehouse, filtered, 409, 缺货",
        "warehouse, denied, 403, Forbidden",
        "warehouse, error, 403, Forbidden",
        "billing, filtered, 409, 缺货",
        "billing, denied, 403, Forbidden",
        "billing, error, 403, Forbidden"
    })
    void dispatchedErrorReachesTheCaller(String service, String kind, String status, String text) {
        String alone = dispatch(service, kind, "none");

        assertThat(alone).startsWith(status).contains(text);
        assertThatThrownBy(() -> checkout.run(
                        () -> assertThat(dispatch(service, kind, "none")).isEqualTo(alone)))
                .isInstanceOf(UnexpectedRollbackException.class)
                .hasMessageContaining("[distlock:calls.caught-failure]");
    }

    @Test
    void webClientJoins() {
        WebClient client =
                shop.getBean(WebClient.Builder.class).baseUrl(billing.url()).build();

        assertJoins("billing", "reactive", id -> client.post()
                .uri("/invoices?id={id}", id)
                .retrieve()
                .toBodilessEntity()
                .block());
    }

    @Test
    void springBoot4ServiceInitiates() throws Exception {
        assertThat(billing.post("/returns?id=kept&fail=false").statusCode()).isEqualTo(200);
        assertThat(billing.post("/returns?id=undone&fail=true").statusCode()).isEqualTo(500);

        await().until(() -> server.preparedTransactions() == 0);
        assertThat(entries("warehouse")).contains("kept").doesNotContain("undone");
        assertThat(entries("billing")).contains("kept").doesNotContain("undone");
    }

    @Test
    void lockExcludesASpringBoot4Service() throws Exception {
        try (LockHandle lock =
                shop.getBean(LockManager.class).acquire(LockRequest.of("shared").withWaitTime(TestTimeout.LIMIT))) {
            assertThat(billing.get("/free").body()).isEqualTo("false");
        }

        await().until(() -> billing.get("/free").body().equals("true"));
    }

    @Test
    void tccCompensationAndMessagesFollowTheOutcome() {
        Card card = shop.getBean(Card.class);

        assertJoins("shop", "steps", id -> {
            shop.getBean(Seats.class).reserve(id);
            card.charge(id);
            shop.getBean(TransactionalMessages.class).send(KafkaMessage.of("orders", "key", id));
            shop.getBean(JdbcTemplate.class).update("INSERT INTO entry VALUES (?)", id);
        });

        await().untilAsserted(() -> {
            assertThat(entries("shop"))
                    .contains("steps-committed confirmed")
                    .doesNotContain("steps-committed cancelled", "steps-rolled-back confirmed");
            assertThat(card.events())
                    .containsOnly("steps-rolled-back charged", "steps-rolled-back refunded", "steps-committed charged");
        });
        assertThat(firstMessages()).containsOnly("steps-committed");
    }

    @Test
    void caughtFailureOfAnInnerMethodIsTheCauseOfTheRollback() {
        IllegalStateException failure = new IllegalStateException("inner");

        assertThatThrownBy(() ->
                        checkout.runWithoutDatabase(() -> assertThatThrownBy(() -> checkout.runWithoutDatabase(() -> {
                                    throw failure;
                                }))
                                .isSameAs(failure)))
                .hasRootCause(failure);
    }

    @Test
    void checkedExceptionMarksTheTransactionForRollback() {
        assertThatThrownBy(() -> checkout.runWithoutDatabase(
                        () -> assertThatThrownBy(checkout::failChecked).isInstanceOf(IOException.class)))
                .hasRootCauseInstanceOf(IOException.class);
    }

    @Test
    void callFollowsNoRedirect() {
        RestClient client = restClient(billing);
        List<Integer> statuses = new ArrayList<>();
        Runnable call = () -> statuses.add(client.post()
                .uri("/moved")
                .retrieve()
                .toBodilessEntity()
                .getStatusCode()
                .value());

        call.run();

        assertThatThrownBy(() -> checkout.run(call)).hasMessageContaining("redirects to another address (303)");
        assertThat(statuses).containsExactly(200, 303);
    }

    @Test
    void copiedContextIsNotForwarded() {
        assertThat(restClient(billing)
                        .get()
                        .uri("/context")
                        .header(RemoteHeaders.CONTEXT, "copied")
                        .retrieve()
                        .body(String.class))
                .isEqualTo("none");
    }

    @Test
    void commandsAreServedWhileAllRequestThreadsAreBusy() throws Exception {
        Semaphore permits = warehouse.getBean(Turnstile.class).permits;
        List<CompletableFuture<HttpResponse<String>>> waiting = Stream.generate(() -> warehouseHttp.getLater("/wait"))
                .limit(WAREHOUSE_THREADS)
                .toList();
        try {
            await().until(() -> permits.getQueueLength() == WAREHOUSE_THREADS);

            assertThat(warehouseHttp.post("/txn/branches/unsigned").statusCode())
                    .isBetween(400, 499);
        } finally {
            permits.release(WAREHOUSE_THREADS);
            waiting.forEach(CompletableFuture::join);
        }
    }

    @Test
    void actuatorShowsTransactions() throws Exception {
        checkout.run(() -> {});

        assertThat(JsonPath.<String>read(
                        shopHttp.get("/actuator/health/transactions").body(), "status"))
                .isEqualTo("UP");
        assertThat(shopHttp.get("/actuator/transactions").statusCode()).isEqualTo(200);
        assertThat(shop.getBean(MeterRegistry.class)
                        .find("distlock.transaction")
                        .timers())
                .isNotEmpty();
    }

    private static void assertJoins(String database, String name, Consumer<String> call) {
        assertThatThrownBy(() -> checkout.run(() -> {
                    call.accept(name + "-rolled-back");
                    throw new IllegalStateException("declined");
                }))
                .hasMessage("declined");
        checkout.run(() -> call.accept(name + "-committed"));

        await().until(() -> server.preparedTransactions() == 0);
        assertThat(entries(database)).contains(name + "-committed").doesNotContain(name + "-rolled-back");
    }

    private static List<String> firstMessages() {
        List<String> messages = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", kafka.getBrokersAsString(), "auto.offset.reset", "earliest"),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(List.of(new TopicPartition("orders", 0)));
            consumer.poll(TestTimeout.LIMIT).forEach(message -> messages.add(message.value()));
        }
        return messages;
    }

    private static RestClient restClient(Http service) {
        return shop.getBean(RestClient.Builder.class).baseUrl(service.url()).build();
    }

    /** Returns the status, the content type and the body, without the timestamp of an error. */
    private static String dispatch(String service, String kind, String id) {
        return restClient(service.equals("billing") ? billing : warehouseHttp)
                .post()
                .uri("/dispatches/{kind}?id={id}", kind, id)
                .exchange((request, response) -> "%d %s %s"
                        .formatted(
                                response.getStatusCode().value(),
                                response.getHeaders().getContentType(),
                                response.bodyTo(String.class).replaceFirst("\"timestamp\":\"[^\"]*\"", "")));
    }

    private static List<String> entries(String database) {
        return database(database).queryForList("SELECT id FROM entry", String.class);
    }

    private static JdbcTemplate database(String name) {
        return new JdbcTemplate(DatabaseUrl.dataSource(server.jdbcUrl(name)));
    }

    private static ServiceProcess launchEureka(Http registry, String zone) throws IOException {
        List<Path> path = new ArrayList<>(ClassPaths.boot3());
        path.removeAll(ClassPaths.published());
        path.removeIf(jar -> jar.getFileName().toString().matches(".*(hibernate-core|jdbc|jpa|mybatis|redis|kafka).*"));
        path.add(ClassPaths.TESTS);
        return ServiceProcess.launch(
                "eureka",
                RegistryApplication.class.getName(),
                path,
                zone,
                "server.port=" + registry.port(),
                "eureka.client.enabled=true",
                "eureka.client.jersey.enabled=true",
                "eureka.client.register-with-eureka=false",
                "eureka.client.fetch-registry=false",
                "eureka.server.my-url=" + registry.url() + "/eureka/",
                "eureka.server.use-read-only-response-cache=false");
    }

    private static String[] boot3Service(String name, Http http, String zone, String... more) {
        Stream<String> common = Stream.of(
                "spring.application.name=" + name,
                "distlock.consensus.enabled=false",
                "eureka.client.enabled=true",
                zone,
                "distlock.txn.http.targets.billing.connect-timeout=2m",
                target("billing", billing));
        return service(name, http, Stream.concat(common, Stream.of(more)).toArray(String[]::new));
    }

    /** Creates the database of a service, and returns its properties. */
    private static String[] service(String name, Http http, String... more) {
        server.createDatabase(name);
        database(name).execute("CREATE TABLE entry (id VARCHAR(50) PRIMARY KEY)");
        Stream<String> common = Stream.of(
                "server.port=" + http.port(),
                "spring.datasource.url=" + server.jdbcUrl(name),
                "spring.data.redis.url=" + redis.uri(),
                "distlock.redis.command-timeout=30s",
                "distlock.txn.services=shop,warehouse,billing",
                "distlock.txn.secret=" + Resources.SECRET);
        return Stream.concat(common, Stream.of(more)).toArray(String[]::new);
    }

    private static String target(String name, Http http) {
        return "distlock.txn.http.targets." + name + ".url=" + http.url();
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(TestTimeout.LIMIT);
    }
}
