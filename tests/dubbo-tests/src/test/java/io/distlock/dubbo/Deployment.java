package io.distlock.dubbo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.FreePorts;
import io.distlock.devservers.TestTimeout;
import io.distlock.devservers.ZooKeeperNode;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.jdbc.core.JdbcTemplate;

/** The databases, registry and ports of four services. Confined to the thread of the tests. */
final class Deployment implements AutoCloseable {

    static final List<String> SERVICES = List.of("order", "stock", "account", "shipping");

    private final DatabaseServer database;
    private final ZooKeeperNode registry;
    private final Map<String, Integer> ports = new HashMap<>();

    Deployment() throws SocketException {
        for (NetworkInterface network : Collections.list(NetworkInterface.getNetworkInterfaces())) {
            assertThat(network.isLoopback())
                    .as("Dubbo starts only through isolated/bin/java")
                    .isTrue();
        }
        database = DatabaseServer.start();
        registry = ZooKeeperNode.start();
        for (String service : SERVICES) {
            database.createDatabase(service + "_db");
            jdbc(service).execute("CREATE TABLE entry (id text)"); // without a key, so that a second commit shows
        }
    }

    String[] arguments(String service, String... more) {
        List<String> arguments = new ArrayList<>(List.of(more));
        arguments.add("spring.application.name=" + service);
        arguments.add("spring.datasource.url=" + database.jdbcUrl(service + "_db"));
        arguments.add("server.port=" + port(service, "http"));
        arguments.add("dubbo.registry.address=zookeeper://" + registry.connectString());
        for (String protocol : List.of("dubbo", "tri")) {
            arguments.add("dubbo.protocols.%s.name=%s".formatted(protocol, protocol));
            arguments.add("dubbo.protocols.%s.port=%d".formatted(protocol, port(service, protocol)));
        }
        SERVICES.forEach(
                other -> arguments.add("distlock.txn.http.targets.%s.url=%s".formatted(other, url(other, "http"))));
        return arguments.stream().map("--"::concat).toArray(String[]::new);
    }

    /** Dubbo keeps the servers of a closed context, which a later one in the same JVM cannot use. */
    void renewDubboPorts(String service) {
        ports.keySet().removeAll(List.of(service + "dubbo", service + "tri"));
    }

    String url(String service, String protocol) {
        return protocol + "://127.0.0.1:" + port(service, protocol);
    }

    /** Waits until no branch is open, and returns the service of each row with this ID. */
    List<String> booked(String id) {
        await().pollDelay(Duration.ZERO).atMost(TestTimeout.LIMIT).until(() -> openWrites() == 0);
        return SERVICES.stream()
                .flatMap(service -> jdbc(service).queryForList("SELECT id FROM entry WHERE id = ?", id).stream()
                        .map(row -> service))
                .toList();
    }

    long preparedBranches() {
        return database.preparedTransactions();
    }

    @Override
    public void close() {
        registry.close();
        database.close();
    }

    /** Includes prepared transactions. */
    private long openWrites() {
        return jdbc("order")
                .queryForObject("SELECT count(*) FROM pg_locks WHERE locktype = 'transactionid'", Long.class);
    }

    private int port(String service, String protocol) {
        return ports.computeIfAbsent(service + protocol, any -> FreePorts.next());
    }

    private JdbcTemplate jdbc(String service) {
        return new JdbcTemplate(DatabaseUrl.dataSource(database.jdbcUrl(service + "_db")));
    }
}
