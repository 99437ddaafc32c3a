package io.distlock.messages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.FreePorts;
import io.distlock.devservers.TestTimeout;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.springframework.jdbc.core.simple.JdbcClient;

/** The databases, ports and settings of an order service and a warehouse service, each with its own decision log. */
final class Deployment implements AutoCloseable {

    static final String ORDER = "order";
    static final String WAREHOUSE = "warehouse";

    private final DatabaseServer server = DatabaseServer.start(Map.of("max_connections", "300"));
    private final int firstPort = FreePorts.nextRow(2);

    Deployment() {
        for (String service : List.of(ORDER, WAREHOUSE)) {
            server.createDatabase(service + "_db");
            database(service).sql("CREATE TABLE orders (id TEXT PRIMARY KEY)").update();
            database(service)
                    .sql("CREATE TABLE journal (place SERIAL, order_id TEXT, entry TEXT)")
                    .update();
        }
    }

    /** Creates a database for another application, and returns its URL. */
    String createDatabase(String name) {
        server.createDatabase(name);
        return server.jdbcUrl(name);
    }

    JdbcClient database(String service) {
        return JdbcClient.create(DatabaseUrl.dataSource(server.jdbcUrl(service + "_db")));
    }

    String url(String service) {
        return "http://127.0.0.1:" + port(service);
    }

    String[] arguments(String service, List<String> broker, String... more) {
        List<String> arguments = new ArrayList<>(broker);
        arguments.addAll(List.of(more));
        arguments.addAll(List.of(
                "--spring.application.name=" + service,
                "--server.port=" + port(service),
                "--spring.datasource.url=" + server.jdbcUrl(service + "_db"),
                "--spring.datasource.username=postgres",
                "--distlock.txn.http.targets.order.connect-timeout=2m",
                "--distlock.txn.http.targets.warehouse.connect-timeout=2m",
                "--distlock.txn.http.targets.order.url=" + url(ORDER),
                "--distlock.txn.http.targets.warehouse.url=" + url(WAREHOUSE)));
        return arguments.toArray(String[]::new);
    }

    /** Waits until every branch has ended and every message is delivered. */
    void awaitQuiet() {
        await().atMost(TestTimeout.LIMIT).untilAsserted(() -> {
            for (String service : List.of(ORDER, WAREHOUSE)) {
                assertThat(database(service)
                                .sql(
                                        "SELECT * FROM distlock_txn_branch WHERE state NOT IN ('CONFIRMED', 'CANCELLED', 'REFUSED')")
                                .query()
                                .listOfRows())
                        .isEmpty();
                assertThat(database(service)
                                .sql("SELECT id FROM distlock_txn_message")
                                .query()
                                .listOfRows())
                        .isEmpty();
            }
            assertThat(server.preparedTransactions()).isZero();
        });
    }

    @Override
    public void close() {
        server.close();
    }

    private int port(String service) {
        return service.equals(ORDER) ? firstPort : firstPort + 1;
    }
}
