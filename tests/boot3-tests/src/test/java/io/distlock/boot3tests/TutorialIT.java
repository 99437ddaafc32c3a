package io.distlock.boot3tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.FreePorts;
import io.distlock.devservers.PostgresServer;
import io.distlock.devservers.TestTimeout;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.util.StringUtils;

/** Runs the three services of docs/services/tutorial.md, as the project {@code src/it/tutorial} has built them. */
class TutorialIT {

    private static final Resources resources = new Resources();

    @AfterAll
    static void stop() throws Exception {
        resources.closeAll();
    }

    @Test
    void orderCommitsOrRollsBackEverywhere() throws Exception {
        PostgresServer server = resources.add(PostgresServer.start());
        Map<String, Http> services = Map.of(
                "order",
                new Http(FreePorts.next()),
                "stock",
                new Http(FreePorts.next()),
                "account",
                new Http(FreePorts.next()));
        List<ServiceProcess> processes = new ArrayList<>();
        for (String name : services.keySet()) {
            processes.add(resources.add(launch(name, services, server)));
        }
        for (ServiceProcess process : processes) {
            process.awaitStart();
        }
        JdbcTemplate stock = database(server, "stock_db");
        JdbcTemplate account = database(server, "account_db");
        stock.execute("INSERT INTO stock VALUES ('book', 10)");
        account.execute("INSERT INTO account VALUES ('alice', 100)");
        Http order = services.get("order");

        assertThat(place(order, 1, 2, 30)).isEqualTo(200);
        assertThat(place(order, 1, 2, 30)).isEqualTo(200);
        assertThat(place(order, 1, 3, 30)).isEqualTo(422);
        assertThat(place(order, 2, 6, 90)).isEqualTo(409);

        Awaitility.await().atMost(TestTimeout.LIMIT).until(() -> server.preparedTransactions() == 0);
        assertThat(stock.queryForObject("SELECT quantity FROM stock", Integer.class))
                .isEqualTo(8);
        assertThat(account.queryForObject("SELECT balance FROM account", Integer.class))
                .isEqualTo(70);
        assertThat(database(server, "order_db").queryForObject("SELECT count(*) FROM orders", Integer.class))
                .isOne();
    }

    private static JdbcTemplate database(PostgresServer server, String name) {
        return new JdbcTemplate(DatabaseUrl.dataSource(server.jdbcUrl(name)));
    }

    private static ServiceProcess launch(String name, Map<String, Http> services, PostgresServer server)
            throws IOException {
        server.createDatabase(name + "_db");
        List<String> properties = new ArrayList<>(List.of(
                "server.port=" + services.get(name).port(),
                "spring.datasource.url=" + server.jdbcUrl(name + "_db"),
                "spring.datasource.username=postgres",
                "spring.sql.init.mode=always",
                "spring.sql.init.schema-locations=classpath:" + name + "-schema.sql",
                "DISTLOCK_SECRET=" + Resources.SECRET));
        services.forEach((service, http) ->
                properties.add("spring.cloud.discovery.client.simple.instances." + service + "[0].uri=" + http.url()));
        String main =
                "io.distlock.samples.microservices.%s.%sApplication".formatted(name, StringUtils.capitalize(name));
        return ServiceProcess.launch(name, main, ClassPaths.tutorial(), properties.toArray(String[]::new));
    }

    private static int place(Http order, long id, int quantity, int amount) throws Exception {
        String json = "{\"id\":%s,\"customer\":\"alice\",\"item\":\"book\",\"quantity\":%s,\"amount\":%s}";
        return order.post("/orders", json.formatted(id, quantity, amount)).statusCode();
    }
}
