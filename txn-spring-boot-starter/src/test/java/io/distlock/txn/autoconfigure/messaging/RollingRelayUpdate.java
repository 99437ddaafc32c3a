package io.distlock.txn.autoconfigure.messaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.devservers.WorkerProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * A released and a current instance relay one outbox, and take over each other's messages. Only {@code tests/compatibility/released}
 * runs it; workers whose names begin with {@code old} use the released build.
 */
@Tag("database")
class RollingRelayUpdate {

    /** The bodies in the order of their commits. Every key has one message with each. */
    private final List<String> stored = new ArrayList<>();

    private final List<Relay> relays = new ArrayList<>();
    private DatabaseServer server;
    private JdbcTemplate jdbc;
    private int commands;

    private record Delivery(String relay, String key, String body) {}

    @BeforeEach
    void start() {
        server = DatabaseServer.start();
        jdbc = new JdbcTemplate(server.dataSource());
        jdbc.execute(
                "CREATE TABLE delivery (id SERIAL PRIMARY KEY, relay VARCHAR(20), routing_key VARCHAR(20), body VARCHAR(40))");
    }

    @AfterEach
    void stop() {
        relays.forEach(relay -> relay.process.close());
        server.close();
    }

    @Test
    void keysKeepTheirOrderWhileTheyMoveBetweenVersions() {
        Relay old = launch("old-relay-1");
        Relay current = launch("new-relay-1");
        old.awaitReady();
        current.awaitReady();
        awaitMutualDelivery(old, current);

        restart(old, current);
        restart(current, old);

        killWithBacklog(old, current);
        assertTakesOver(current);

        killWithBacklog(current, current);
        Relay downgraded = launch("old-relay-2");
        downgraded.awaitReady();
        assertTakesOver(downgraded);
    }

    /** Stores messages until the instances share the keys, so that each has delivered a message of the other. */
    private void awaitMutualDelivery(Relay one, Relay other) {
        int earlier = stored.size();
        await().atMost(TestTimeout.LIMIT).pollInSameThread().until(() -> {
            one.store();
            other.store();
            awaitDeliveryInOrder();
            List<String> bodies = stored.subList(earlier, stored.size());
            List<Delivery> recent = deliveries().stream()
                    .filter(delivery -> bodies.contains(delivery.body()))
                    .toList();
            return recent.stream().anyMatch(delivery -> one.hasRelayed(delivery, other))
                    && recent.stream().anyMatch(delivery -> other.hasRelayed(delivery, one));
        });
    }

    private void restart(Relay stopping, Relay peer) {
        stopping.store();
        stopping.execute("stop");
        assertTakesOver(peer);

        stopping.execute("start");
        awaitMutualDelivery(stopping, peer);
    }

    /** Kills an instance during a publication. Its keys then have further messages, which must not overtake that one. */
    private void killWithBacklog(Relay victim, Relay laterSender) {
        victim.execute("block");
        await().atMost(TestTimeout.LIMIT).pollInSameThread().until(() -> {
            victim.store();
            return victim.process.hasTold("blocked", "relay");
        });
        laterSender.store();
        victim.process.kill();
    }

    private void assertTakesOver(Relay survivor) {
        String body = survivor.store();

        awaitDeliveryInOrder();
        assertThat(deliveries())
                .filteredOn(delivery -> delivery.body().equals(body))
                .extracting(Delivery::relay)
                .containsOnly(survivor.name);
    }

    /** Ignores duplicates, which any takeover can cause. */
    private void awaitDeliveryInOrder() {
        await().atMost(TestTimeout.LIMIT)
                .untilAsserted(() -> assertThat(jdbc.queryForList("SELECT id FROM distlock_txn_message"))
                        .as("undelivered messages")
                        .isEmpty());
        Map<String, List<String>> bodiesByKey = deliveries().stream()
                .collect(Collectors.groupingBy(Delivery::key, Collectors.mapping(Delivery::body, Collectors.toList())));
        assertThat(bodiesByKey).hasSize(RelayWorker.KEYS);
        bodiesByKey.forEach(
                (key, bodies) -> assertThat(bodies.stream().distinct()).as(key).containsExactlyElementsOf(stored));
    }

    private List<Delivery> deliveries() {
        return jdbc.query(
                "SELECT relay, routing_key, body FROM delivery ORDER BY id",
                (row, number) -> new Delivery(row.getString(1), row.getString(2), row.getString(3)));
    }

    private Relay launch(String name) {
        List<String> properties = new ArrayList<>(List.of(
                "test.bare=true",
                "test.relay=" + name,
                "spring.application.name=orders",
                "spring.main.banner-mode=off",
                "spring.docker.compose.enabled=false",
                "spring.datasource.url=" + server.jdbcUrl(),
                "spring.datasource.hikari.minimum-idle=1",
                "logging.level.io.distlock.txn=warn",
                "distlock.initialize-schema=always",
                "distlock.txn.log.type=jdbc",
                "distlock.txn.messages.enabled=true"));
        if (DatabaseServer.isPostgres()) {
            properties.add("spring.datasource.username=postgres");
        }
        Relay relay = new Relay(
                name, WorkerProcess.launch(name, RelayWorker.class, List.of(), properties.toArray(String[]::new)));
        relays.add(relay);
        return relay;
    }

    private final class Relay {

        private final String name;
        private final WorkerProcess process;

        Relay(String name, WorkerProcess process) {
            this.name = name;
            this.process = process;
        }

        void awaitReady() {
            assertThat(Boolean.parseBoolean(process.await("ready", "relay").value("released")))
                    .as("whether %s runs on the released build", name)
                    .isEqualTo(name.startsWith("old"));
        }

        /** Commits one message for each key, and returns their body. */
        String store() {
            String body = execute("store");
            stored.add(body);
            return body;
        }

        /** Returns the id of the command when it is done. */
        String execute(String command) {
            String id = name + "/" + ++commands;
            process.send(command, id);
            process.await("done", id);
            return id;
        }

        boolean hasRelayed(Delivery delivery, Relay sender) {
            return delivery.relay().equals(name) && delivery.body().startsWith(sender.name + "/");
        }
    }
}
