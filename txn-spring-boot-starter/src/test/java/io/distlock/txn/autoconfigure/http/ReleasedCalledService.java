package io.distlock.txn.autoconfigure.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.TestTimeout;
import io.distlock.devservers.WorkerEvent;
import io.distlock.devservers.WorkerProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;

/** A current initiator rejects the losses of a transaction with a released service. Only {@code tests/compatibility/released} runs it. */
@Tag("database")
class ReleasedCalledService {

    private final DatabaseServer server = DatabaseServer.start();
    private final Service order = new Service("order");
    private final Service stock = new Service("stock");

    ReleasedCalledService() throws IOException {}

    @AfterEach
    void stop() {
        order.close();
        stock.close();
        server.close();
    }

    @Test
    void onlyTheOrderWithoutALossIsStored() {
        order.launch("losses-order", stock);
        stock.launch("old-losses-stock", order);
        assertThat(order.awaitReady().value("released")).isEqualTo("false");
        assertThat(stock.awaitReady().value("released")).isEqualTo("true");

        assertThat(place("undone")).isEqualTo("UnexpectedRollbackException");
        assertThat(place("thrown")).isEqualTo("IOException");
        assertThat(place("complete")).isEqualTo("returned");

        await().atMost(TestTimeout.LIMIT).until(() -> server.preparedTransactions() == 0);
        for (Service service : List.of(order, stock)) {
            assertThat(service.jdbc.queryForList("SELECT id FROM entry", String.class))
                    .as("entries of " + service.name)
                    .containsExactly("complete");
        }
    }

    private String place(String id) {
        order.process.send("order", id);
        return order.process.await("ended", id).value("result");
    }

    private final class Service {

        private final String name;
        private final JdbcTemplate jdbc;
        private final Gateway address = new Gateway();
        private WorkerProcess process;

        Service(String name) throws IOException {
            server.createDatabase(name + "_db");
            this.name = name;
            this.jdbc = new JdbcTemplate(DatabaseUrl.dataSource(server.jdbcUrl(name + "_db")));
            jdbc.execute("CREATE TABLE entry (id VARCHAR(20) PRIMARY KEY)");
        }

        void launch(String worker, Service peer, String... own) {
            List<String> properties = new ArrayList<>(List.of(
                    "test.bare=true",
                    "test.peer=" + peer.address.url(),
                    "spring.application.name=" + name,
                    "spring.main.banner-mode=off",
                    "spring.docker.compose.enabled=false",
                    "spring.datasource.url=" + server.jdbcUrl(name + "_db"),
                    "server.address=127.0.0.1",
                    "server.port=0",
                    "distlock.initialize-schema=always",
                    "distlock.txn.services=order,stock",
                    "distlock.txn.secret=0123456789abcdef0123456789abcdef",
                    "distlock.txn.http.targets.%s.url=%s".formatted(peer.name, peer.address.url()),
                    "distlock.txn.http.targets.%s.connect-timeout=2m".formatted(peer.name)));
            properties.addAll(List.of(own));
            if (DatabaseServer.isPostgres()) {
                properties.add("spring.datasource.username=postgres");
            }
            process = WorkerProcess.launch(worker, LossWorker.class, List.of(), properties.toArray(String[]::new));
        }

        WorkerEvent awaitReady() {
            WorkerEvent ready = process.await("ready", "service");
            address.pods.add((int) ready.number("port"));
            return ready;
        }

        void close() {
            if (process != null) {
                process.close();
            }
            address.close();
        }
    }
}
