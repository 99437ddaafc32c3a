package io.distlock.messages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import io.distlock.txn.messaging.KafkaMessage;
import io.distlock.txn.messaging.TransactionalMessages;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.apache.kafka.common.test.KafkaClusterTestKit;
import org.apache.kafka.common.test.TestKitNodes;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.transaction.support.TransactionTemplate;

/** Messages to a topic on two brokers, of which one has stopped. */
class KafkaPartitionOutageIT {

    private static final long BACKLOG = 200;

    @Test
    void healthyPartitionDoesNotWaitForTheBacklogOfADeadOne() throws Exception {
        KafkaClusterTestKit kafka = new KafkaClusterTestKit.Builder(new TestKitNodes.Builder()
                        .setNumControllerNodes(1) // several keep electing on a busy machine
                        .setNumBrokerNodes(2)
                        .build())
                .setConfigProp("broker.session.timeout.ms", Long.toString(TestTimeout.LIMIT.toMillis()))
                .setConfigProp("log.cleaner.dedupe.buffer.size", "2097152")
                .build();
        try (Deployment deployment = new Deployment()) {
            List<String> settings = List.of(
                    "--shop.broker=kafka",
                    "--distlock.txn.messages.retry-interval=10s",
                    "--spring.kafka.bootstrap-servers=" + startOutage(kafka));
            try (ConfigurableApplicationContext sender = Shop.start(deployment.arguments(Deployment.ORDER, settings))) {
                send(sender, 1, BACKLOG);
                send(sender, 0, 20);

                await().atMost(TestTimeout.LIMIT).until(() -> undelivered(deployment) == BACKLOG);
            }
        } finally {
            kafka.close();
        }
    }

    /** Returns the addresses of the brokers. Partition 1 has no leader. */
    private static String startOutage(KafkaClusterTestKit kafka) throws Exception {
        kafka.format();
        kafka.startup();
        kafka.waitForReadyBrokers();
        String servers = kafka.bootstrapServers();
        try (Admin admin = Admin.create(Map.<String, Object>of("bootstrap.servers", servers))) {
            admin.createTopics(List.of(new NewTopic("events", Map.of(0, List.of(0), 1, List.of(1)))))
                    .all()
                    .get();
        }
        Objects.requireNonNull(kafka.brokers().get(1)).shutdown();
        return servers;
    }

    private static long undelivered(Deployment deployment) {
        return deployment
                .database(Deployment.ORDER)
                .sql("SELECT count(*) FROM distlock_txn_message")
                .query(Long.class)
                .single();
    }

    private static void send(ConfigurableApplicationContext sender, int partition, long count) {
        TransactionalMessages messages = sender.getBean(TransactionalMessages.class);
        Stream.iterate(0, number -> number + 1)
                .map(number -> "key-" + number)
                .filter(key -> BuiltInPartitioner.partitionForKey(key.getBytes(UTF_8), 2) == partition)
                .limit(count)
                .forEach(key -> sender.getBean(TransactionTemplate.class)
                        .executeWithoutResult(status -> messages.send(KafkaMessage.of("events", key, "placed"))));
    }
}
