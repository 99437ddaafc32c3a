package io.distlock.messages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.FreePorts;
import io.distlock.devservers.TestTimeout;
import io.distlock.devservers.WorkerProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** Fifty clients retry their orders at two instances, each of which is killed while it has orders at every step of the commit. */
@Tag("crash")
class RetriedOrdersIT {

    private static final int CLIENTS = 50;
    private static final List<String> STEPS = List.of(
            "called",
            "BEFORE_PREPARE",
            "AFTER_VOTE",
            "BEFORE_DECISION",
            "AFTER_DECISION",
            "BEFORE_COMMIT_OF_BRANCH",
            "AFTER_COMMIT_OF_BRANCH",
            "BEFORE_COLLECTION",
            "responding",
            "after-publish");

    private final TestKafka broker = new TestKafka();
    private final Deployment deployment = new Deployment();
    private final List<Integer> ports =
            List.of(URI.create(deployment.url(Deployment.ORDER)).getPort(), FreePorts.next());
    private final List<WorkerProcess> workers = new ArrayList<>();
    private final ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Map<String, Set<String>> answers = new ConcurrentHashMap<>();

    @AfterEach
    void stop() {
        clients.shutdownNow();
        workers.forEach(WorkerProcess::close);
        deployment.close();
        broker.close();
    }

    @Test
    void eachKeyTakesEffectOnceAndHasOneAnswer() throws Exception {
        broker.declare("orders");
        deployment
                .database(Deployment.WAREHOUSE)
                .sql("CREATE TABLE shipment (order_id TEXT)")
                .update();
        List<WorkerProcess> instances = List.of(launch(0), launch(1));
        try (ConfigurableApplicationContext warehouse = new SpringApplicationBuilder(
                        RetryingShop.class, Shipments.class)
                .run(deployment.arguments(Deployment.WAREHOUSE, broker.arguments(broker.port())))) {
            instances.forEach(WorkerProcess::awaitReady);

            crashWithOrders(instances.get(0), 0);
            crashWithOrders(instances.get(1), 1);
            deployment.awaitQuiet();

            assertThat(answers)
                    .hasSize(2 * CLIENTS)
                    .allSatisfy((key, all) -> assertThat(all).as(key).hasSize(1));
            assertOnePerKey(Deployment.ORDER, "journal");
            assertOnePerKey(Deployment.WAREHOUSE, "journal");
            assertThat(broker.received("orders"))
                    .as("a kill after publishing causes a redelivery")
                    .hasSizeGreaterThan(answers.size());
            // The consumer has seen all earlier messages of the only partition once it has seen this one.
            placeTwice("none:commit:last", 0);
            await().atMost(TestTimeout.LIMIT)
                    .until(() -> keysIn(Deployment.WAREHOUSE, "shipment").contains("none:commit:last"));
            assertOnePerKey(Deployment.WAREHOUSE, "shipment");
        }
    }

    /** The other clients' orders are anywhere when the instance dies. */
    private void crashWithOrders(WorkerProcess instance, int index) throws Exception {
        List<Future<?>> orders = new ArrayList<>();
        for (String step : STEPS) {
            String key = "%d:commit:%s".formatted(index, step);
            orders.add(clients.submit(() -> placeTwice(key, index)));
            var unused = instance.await("stopped", key);
        }
        for (int client = STEPS.size(); client < CLIENTS; client++) {
            String key = "%d:commit:client-%d".formatted(index, client);
            int first = client;
            orders.add(clients.submit(() -> placeTwice(key, first)));
        }
        await().atMost(TestTimeout.LIMIT).until(() -> answers.size() > index * CLIENTS + STEPS.size());
        instance.kill();
        launch(index).awaitReady();
        for (Future<?> order : orders) {
            order.get();
        }
    }

    /** Alternates between the instances until it has two answers. */
    private void placeTwice(String key, int firstInstance) {
        AtomicInteger attempts = new AtomicInteger(firstInstance);
        for (int answer = 0; answer < 2; answer++) {
            String number = await().atMost(TestTimeout.LIMIT.multipliedBy(2))
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(500))
                    .pollInSameThread()
                    .until(() -> post(key, ports.get(attempts.getAndIncrement() % 2)), Optional::isPresent)
                    .orElseThrow();
            answers.computeIfAbsent(key, any -> ConcurrentHashMap.newKeySet()).add(number);
        }
    }

    private Optional<String> post(String key, int port) throws InterruptedException {
        try {
            HttpResponse<String> response = http.send(
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:%d/orders".formatted(port)))
                            .header("Idempotency-Key", key)
                            .timeout(TestTimeout.LIMIT)
                            .POST(HttpRequest.BodyPublishers.noBody())
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            return Optional.of(response.body()).filter(any -> response.statusCode() == 200);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private void assertOnePerKey(String service, String table) {
        assertThat(keysIn(service, table))
                .as("%s of %s", table, service)
                .containsExactlyInAnyOrderElementsOf(answers.keySet());
    }

    private List<String> keysIn(String service, String table) {
        return deployment
                .database(service)
                .sql("SELECT order_id FROM " + table)
                .query(String.class)
                .list();
    }

    /** Only the first process on each port stops orders. */
    private WorkerProcess launch(int index) {
        int number = workers.size();
        WorkerProcess worker = WorkerProcess.launch(
                "RetriedOrdersIT-" + number,
                RetryingShop.class,
                List.of(),
                Stream.concat(
                                Stream.of(deployment.arguments(Deployment.ORDER, broker.arguments(broker.port())))
                                        .filter(argument -> !argument.startsWith("--server.port=")),
                                Stream.of(
                                        "--server.port=" + ports.get(index),
                                        "--shop.instance=" + number,
                                        "--spring.datasource.hikari.maximum-pool-size=80"))
                        .toArray(String[]::new));
        workers.add(worker);
        return worker;
    }
}
