package io.distlock.boot3tests.rocket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.PostgresServer;
import io.distlock.devservers.RocketNode;
import io.distlock.devservers.TestTimeout;
import io.distlock.devservers.WorkerProcess;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

class RocketMessagesIT {

    @Test
    void committedMessagesArriveOnceAndInOrderAfterAnOutageAndAKilledSender() {
        try (PostgresServer server = PostgresServer.start();
                RocketNode nameServer = RocketNode.nameServer();
                RocketNode broker =
                        nameServer.startBroker("broker-a", IntUnaryOperator.identity(), "autoCreateTopicEnable=true")) {
            JdbcTemplate jdbc = new JdbcTemplate(server.dataSource());
            jdbc.execute("CREATE TABLE shipment (place SERIAL, body TEXT)");
            String[] arguments = {
                "--rocketmq-exclusion=none",
                "--rocketmq.name-server=" + nameServer.address(),
                "--rocketmq.producer.group=shop",
                "--spring.application.name=shop",
                "--spring.main.web-application-type=none",
                "--spring.datasource.url=" + server.jdbcUrl(),
                "--distlock.store=memory",
                "--distlock.txn.idempotency.enabled=true",
                "--distlock.txn.messages.enabled=true",
                "--distlock.txn.messages.retry-interval=1s"
            };

            try (WorkerProcess sender = WorkerProcess.start("rocket-shop", RocketShop.class, List.of(), arguments)) {
                execute(sender, "commit", "first");
                execute(sender, "rollback", "withdrawn");
                await().atMost(TestTimeout.LIMIT).until(() -> attempts(jdbc).isEmpty());
                broker.kill();
                execute(sender, "commit", "second");
                execute(sender, "commit", "third");
                await().atMost(TestTimeout.LIMIT)
                        .until(() -> attempts(jdbc).stream().anyMatch(count -> count > 0));
                sender.kill();
            }
            broker.restart();

            try (ConfigurableApplicationContext successor =
                    new SpringApplicationBuilder(RocketShop.class, RocketShop.Shipments.class).run(arguments)) {
                await().atMost(TestTimeout.LIMIT).untilAsserted(() -> assertThat(
                                jdbc.queryForList("SELECT body FROM shipment ORDER BY place", String.class))
                        .containsExactly("first", "second", "third"));
            }
        }
    }

    private static void execute(WorkerProcess sender, String command, String body) {
        sender.send(command, body);
        var unused = sender.await("done", body);
    }

    private static List<Integer> attempts(JdbcTemplate jdbc) {
        return jdbc.queryForList("SELECT attempts FROM distlock_txn_message", Integer.class);
    }
}
