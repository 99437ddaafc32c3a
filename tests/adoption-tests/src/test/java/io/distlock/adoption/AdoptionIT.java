package io.distlock.adoption;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.FreePorts;
import io.distlock.devservers.PostgresServer;
import io.distlock.devservers.TestTimeout;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** One dependency, three properties and one annotation make the calls of an application atomic, and its tests pass unchanged. */
class AdoptionIT {

    private static final String DISCOVERY = "--spring.cloud.discovery.client.simple.instances.";
    private static final String RUNNING = "Application is running";

    @AutoClose
    private static final DatabaseServer server = PostgresServer.start();

    private final int orderPort = FreePorts.next();
    private final int stockPort = FreePorts.next();

    /** The stage before adoption runs no code of distlock and doubles the time, so only the nightly build includes it. */
    static List<Boolean> stages() {
        return Boolean.getBoolean("adoption.before") ? List.of(false, true) : List.of(true);
    }

    @ParameterizedTest(name = "adopted: {0}")
    @MethodSource("stages")
    void sameTestsPassAndOnlyAdoptionUndoesRemoteWork(boolean adopted) throws Exception {
        String ordersUrl = createDatabase("orders_" + adopted);
        String stockUrl = createDatabase("stock_" + adopted);
        try (Jvm order = new Build(Application.ORDER, adopted).testThenRun(deployment(orderPort, ordersUrl));
                Jvm stock = new Build(Application.STOCK, adopted).testThenRun(deployment(stockPort, stockUrl))) {
            assertThat(stock.awaitOutput(RUNNING)).contains("Tests: 6 passed, 0 failed");
            assertThat(order.awaitOutput(RUNNING)).contains("Tests: 8 passed, 0 failed");

            JdbcTemplate orders = new JdbcTemplate(DatabaseUrl.dataSource(ordersUrl));
            JdbcTemplate items = new JdbcTemplate(DatabaseUrl.dataSource(stockUrl));
            items.update("INSERT INTO stock VALUES ('book', 10), ('pen', 0)");
            String books = "SELECT quantity FROM stock WHERE item = 'book'";
            String cancelled = "SELECT cancelled FROM purchase";

            assertThat(post(orderPort, "/orders?id=1&items=book")).isEqualTo(200);
            assertThat(items.queryForList(books, Integer.class)).containsExactly(9);

            // The pen is sold out, after the book was deducted.
            assertThat(post(orderPort, "/orders?id=2&items=book,pen")).isEqualTo(500);
            assertThat(orders.queryForList("SELECT id FROM purchase", Long.class))
                    .containsExactly(1L);
            assertThat(items.queryForList(books, Integer.class)).containsExactly(adopted ? 9 : 8);

            // The second item is unknown, after the order of the book was cancelled.
            assertThat(post(stockPort, "/recalls?items=book,unknown")).isEqualTo(404);
            assertThat(items.queryForList(books, Integer.class)).hasSize(1);
            assertThat(orders.queryForList(cancelled, Boolean.class)).containsExactly(!adopted);

            assertThat(post(stockPort, "/recalls?items=book")).isEqualTo(200);
            assertThat(items.queryForList(books, Integer.class)).isEmpty();
            assertThat(orders.queryForList(cancelled, Boolean.class)).containsExactly(true);
            assertThat(server.preparedTransactions()).isZero();
        }
    }

    private static String createDatabase(String name) {
        server.createDatabase(name);
        return server.jdbcUrl(name);
    }

    private List<String> deployment(int port, String database) {
        return List.of(
                "--server.address=127.0.0.1",
                "--server.port=" + port,
                "--DATABASE_URL=" + database,
                "--DATABASE_USER=postgres",
                "--DISTLOCK_SECRET=a-secret-for-tests-of-32-bytes-or-more",
                DISCOVERY + "order[0].uri=http://127.0.0.1:" + orderPort,
                DISCOVERY + "stock[0].uri=http://127.0.0.1:" + stockPort);
    }

    private static int post(int port, String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .POST(HttpRequest.BodyPublishers.noBody())
                .timeout(TestTimeout.LIMIT)
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }
}
