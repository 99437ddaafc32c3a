package io.distlock.microservices;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.TestTimeout;
import io.distlock.txn.DistributedTransaction;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** More orders and plain requests update one row than either service has request threads. */
class HotRowIT {

    private static final int ORDERS = Integer.getInteger("hot-row.orders", 30);
    private static final int PLAIN_REQUESTS = ORDERS / 5;
    private static final int THREADS = Integer.getInteger("hot-row.threads", 4);

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Test
    void allOrdersSucceed() throws Exception {
        try (Cluster cluster = new Cluster()) {
            cluster.jdbc("stock")
                    .sql("CREATE TABLE stock (id INT PRIMARY KEY, taken INT)")
                    .update();
            cluster.jdbc("stock").sql("INSERT INTO stock VALUES (1, 0)").update();
            cluster.jdbc("order").sql("CREATE TABLE purchase (item INT)").update();
            URI stock = start(cluster, "stock", Stock.class, "server.tomcat.threads.max=" + THREADS);
            URI order = start(
                    cluster,
                    "order",
                    Order.class,
                    "server.tomcat.threads.max=" + 2 * THREADS,
                    "distlock.txn.http.targets.stock.url=" + stock);

            List<CompletableFuture<HttpResponse<Void>>> responses = IntStream.range(0, ORDERS)
                    .boxed()
                    .flatMap(i -> i % 5 == 0
                            ? Stream.of(order.resolve("/orders"), stock.resolve("/take"))
                            : Stream.of(order.resolve("/orders")))
                    .map(this::post)
                    .toList();

            CompletableFuture.allOf(responses.toArray(CompletableFuture<?>[]::new))
                    .get(TestTimeout.SECONDS, TimeUnit.SECONDS);
            assertThat(responses.stream()
                            .map(response -> response.join().statusCode())
                            .distinct())
                    .containsExactly(200);
            cluster.awaitNothingPrepared();
            assertThat(count(cluster.jdbc("order"), "SELECT COUNT(*) FROM purchase"))
                    .isEqualTo(ORDERS);
            assertThat(count(cluster.jdbc("stock"), "SELECT taken FROM stock")).isEqualTo(ORDERS + PLAIN_REQUESTS);
        }
    }

    /** No timeout may end a wait, because that would free a request thread. */
    private static URI start(Cluster cluster, String service, Class<?> application, String... properties) {
        Stream<String> common = Stream.of(
                "server.tomcat.threads.min-spare=1",
                "resilience4j.bulkhead.configs.default.max-concurrent-calls=" + ORDERS,
                "distlock.txn.timeout=1h",
                "distlock.txn.recovery.patience=2h",
                "distlock.txn.http.validity=2m",
                "distlock.txn.http.targets.stock.read-timeout=1h");
        return Cluster.address(cluster.start(
                service,
                application,
                Stream.concat(common, Stream.of(properties)).toArray(String[]::new)));
    }

    private CompletableFuture<HttpResponse<Void>> post(URI uri) {
        return client.sendAsync(
                HttpRequest.newBuilder(uri)
                        .POST(HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.discarding());
    }

    private static int count(JdbcClient database, String query) {
        return database.sql(query).query(Integer.class).single();
    }

    @EnableAutoConfiguration(exclude = HibernateJpaAutoConfiguration.class)
    @Import(StockController.class)
    static class Stock {}

    @EnableAutoConfiguration(exclude = HibernateJpaAutoConfiguration.class)
    @Import(OrderController.class)
    static class Order {}

    @RestController
    static class StockController {

        private final JdbcClient jdbc;

        StockController(JdbcClient jdbc) {
            this.jdbc = jdbc;
        }

        @Transactional
        @PostMapping("/take")
        public void take() {
            jdbc.sql("UPDATE stock SET taken = taken + 1 WHERE id = 1").update();
        }
    }

    @RestController
    static class OrderController {

        private final JdbcClient jdbc;
        private final RestClient stock;

        OrderController(
                JdbcClient jdbc,
                RestClient.Builder builder,
                @Value("${distlock.txn.http.targets.stock.url}") String url) {
            this.jdbc = jdbc;
            this.stock = builder.baseUrl(url).build();
        }

        @DistributedTransaction
        @PostMapping("/orders")
        public void place() {
            stock.post().uri("/take").retrieve().toBodilessEntity();
            jdbc.sql("INSERT INTO purchase VALUES (1)").update();
        }
    }
}
