package io.distlock.messages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.RocketNode;
import io.distlock.devservers.TestTimeout;
import io.distlock.txn.messaging.RocketMessage;
import io.distlock.txn.messaging.TransactionalMessages;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.spring.core.RocketMQTemplate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.support.TransactionTemplate;

/** Ordered messages to a topic on two brokers, of which one is killed. */
class RocketOrderIT {

    private static final String TOPIC = "orders";
    private static final String AUTO_CREATE = "autoCreateTopicEnable=true"; // as by default
    private static final int QUEUES = 2;
    private static final List<String> KEYS =
            IntStream.range(0, 12).mapToObj(key -> "key-" + key).toList();

    private record Order(long id) {}

    private final Deployment deployment = new Deployment();
    private final JdbcClient database = deployment.database(Deployment.ORDER);
    private final RocketNode nameServer = RocketNode.nameServer();
    private final RocketNode first = nameServer.startBroker("broker-a", IntUnaryOperator.identity(), AUTO_CREATE);
    private final RocketNode second = nameServer.startBroker("broker-b", IntUnaryOperator.identity(), AUTO_CREATE);
    private final RocketAdmin admin = new RocketAdmin(nameServer);
    private final List<ConfigurableApplicationContext> started = new ArrayList<>();

    @AfterEach
    void stop() {
        started.forEach(ConfigurableApplicationContext::close);
        admin.close();
        List.of(first, second, nameServer).forEach(RocketNode::close);
        deployment.close();
    }

    @Test
    void messageOfTheManualReachesItsListenerWithTagKeyAndJson() {
        admin.createTopic(first, TOPIC, 1);
        awaitListed(1);
        ConfigurableApplicationContext sender = start(Deployment.ORDER);
        TransactionalMessages messages = sender.getBean(TransactionalMessages.class);
        var unused = sender.getBean(RocketMQTemplate.class).syncSend(TOPIC, "from a plain template");
        Order order = new Order(42);
        OrderPlaced event = new OrderPlaced("tea");

        sender.getBean(TransactionTemplate.class).executeWithoutResult(status -> {
            messages.send(RocketMessage.of("orders", event).withTag("placed").withKey(order.id()));
        });

        assertThat(consumed(2)).containsExactly("from a plain template", "{\"id\":\"tea\"}");
        assertThat(admin.read(first, TOPIC, 0))
                .extracting(message -> message.getTags() + " " + message.getKeys())
                .endsWith("placed 42");
    }

    @Test
    void keysWaitForTheirBrokerAlsoOnAnInstanceThatHasNeverSeenIt() {
        ConfigurableApplicationContext newcomer = startDuringOutage();

        sendToAllKeys(newcomer, 2);
        var unused = awaitWaitingKey();
        List<String> keysOfSecond = keysIn(second, 1);
        await().atMost(TestTimeout.LIMIT)
                .untilAsserted(() -> assertThat(keysIn(second, 2)).containsAll(keysOfSecond));
        first.restart();
        sendToAllKeys(newcomer, 3);
        deployment.awaitQuiet();

        assertThat(keysOfSecond).isNotEmpty().hasSizeLessThan(KEYS.size());
        assertThat(keysIn(second, 2)).containsExactlyInAnyOrderElementsOf(keysOfSecond);
        assertThat(keysIn(second, 3)).containsExactlyInAnyOrderElementsOf(keysOfSecond);
        assertThat(consumedByKey()).hasSize(KEYS.size()).allSatisfy((key, bodies) -> assertThat(bodies)
                .containsExactly(key + "/1", key + "/2", key + "/3"));
    }

    @Test
    void statementInTheErrorReleasesTheKeysOfARetiredBroker() {
        ConfigurableApplicationContext newcomer = startDuringOutage();
        sendToAllKeys(newcomer, 2);
        String error = awaitWaitingKey();

        database.sql(error.substring(error.indexOf("DELETE FROM"), error.indexOf("', caused by") + 1))
                .update();
        deployment.awaitQuiet();

        assertThat(keysIn(second, 2)).containsExactlyInAnyOrderElementsOf(KEYS);
    }

    @Test
    void keysWaitUntilTheTopicExistsOnEachBrokerThatCouldHaveCreatedIt() {
        ConfigurableApplicationContext earlier = start(Deployment.ORDER);
        earlier.getBean(TransactionTemplate.class)
                .executeWithoutResult(status -> earlier.getBean(TransactionalMessages.class)
                        .send(RocketMessage.of(TOPIC, "first").withKey(KEYS.get(0))));
        deployment.awaitQuiet();
        earlier.close();
        awaitListed(4);
        assertThat(storedQueues()).containsExactly("broker-a 4", "broker-b 4");

        sendToAllKeys(start(Deployment.ORDER), 1);
        var unused = awaitWaitingKey();
        admin.createTopic(first, TOPIC, 4);
        admin.createTopic(second, TOPIC, 4);
        deployment.awaitQuiet();

        assertThat(bodiesByQueue(4))
                .anySatisfy(bodies -> assertThat(bodies).containsSubsequence("first", KEYS.get(0) + "/1"))
                .flatMap(bodies -> bodies)
                .containsAll(KEYS.stream().map(key -> key + "/1").toList());
    }

    @Test
    void addedBrokerGetsKeys() {
        admin.createTopic(first, TOPIC, QUEUES);
        awaitListed(QUEUES);
        ConfigurableApplicationContext earlier = start(Deployment.ORDER);
        sendToAllKeys(earlier, 1);
        deployment.awaitQuiet();
        earlier.close();

        admin.createTopic(second, TOPIC, QUEUES);
        awaitListed(2 * QUEUES);
        sendToAllKeys(start(Deployment.ORDER), 2);
        deployment.awaitQuiet();

        assertThat(keysIn(first, 1)).containsExactlyInAnyOrderElementsOf(KEYS);
        assertThat(keysIn(second, 2)).isNotEmpty().doesNotContainAnyElementsOf(keysIn(first, 2));
    }

    @Test
    void proxyAcceptsMessagesForFifoAndNormalTopics() {
        admin.createTopic(first, "fifo", 1, Map.of("+message.type", "FIFO"));
        admin.createTopic(first, TOPIC, 1, Map.of("+message.type", "NORMAL"));
        awaitListed(1);
        try (RocketNode proxy = nameServer.startProxy()) {
            for (boolean ordered : List.of(true, false)) {
                String[] arguments = deployment.arguments(
                        Deployment.ORDER,
                        TestRocket.argumentsOf(proxy.port()),
                        "--distlock.txn.messages.ordered=" + ordered);
                try (ConfigurableApplicationContext sender = Shop.start(arguments)) {
                    TransactionalMessages messages = sender.getBean(TransactionalMessages.class);
                    sender.getBean(TransactionTemplate.class).executeWithoutResult(status -> {
                        for (String topic : List.of("fifo", TOPIC)) {
                            messages.send(RocketMessage.of(topic, ordered + "/no key"));
                            messages.send(
                                    RocketMessage.of(topic, ordered + "/1").withKey("a"));
                            messages.send(
                                    RocketMessage.of(topic, ordered + "/2").withKey("a"));
                        }
                    });

                    for (String topic : List.of("fifo", TOPIC)) {
                        await().atMost(TestTimeout.LIMIT).untilAsserted(() -> assertThat(admin.read(first, topic, 0))
                                .extracting(message -> new String(message.getBody(), UTF_8))
                                .contains(ordered + "/no key")
                                .containsSubsequence(ordered + "/1", ordered + "/2"));
                    }
                }
            }
        }

        assertThat(admin.read(first, "fifo", 0))
                .filteredOn(message -> message.getKeys() != null)
                .allMatch(message -> "a".equals(message.getProperty("__SHARDINGKEY")));
    }

    /** Delivers the first message of each key, kills a broker, and replaces the instance. */
    private ConfigurableApplicationContext startDuringOutage() {
        admin.createTopic(first, TOPIC, QUEUES);
        admin.createTopic(second, TOPIC, QUEUES);
        awaitListed(2 * QUEUES);
        ConfigurableApplicationContext earlier = start(Deployment.ORDER);
        sendToAllKeys(earlier, 1);
        deployment.awaitQuiet();
        earlier.close();
        first.kill();
        awaitListed(QUEUES);
        return start(Deployment.ORDER);
    }

    private String awaitWaitingKey() {
        return await().atMost(TestTimeout.LIMIT)
                .until(
                        () -> database.sql("SELECT last_error FROM distlock_txn_message WHERE last_error LIKE ?")
                                .param("%is unavailable or does not have the topic%")
                                .query(String.class)
                                .list(),
                        errors -> !errors.isEmpty())
                .get(0);
    }

    private Map<String, List<String>> consumedByKey() {
        awaitListed(2 * QUEUES);
        return consumed(3 * KEYS.size()).stream()
                .collect(Collectors.groupingBy(body -> body.substring(0, body.indexOf('/'))));
    }

    /** Starts the manual's orderly listener, and returns the bodies in the order in which it has processed them. */
    private List<String> consumed(int count) {
        JdbcClient consumed = deployment.database(Deployment.WAREHOUSE);
        consumed.sql("CREATE TABLE shipment (place SERIAL, order_id TEXT)").update();
        var unused = start(Deployment.WAREHOUSE, RocketShipments.class);
        return await().atMost(TestTimeout.LIMIT)
                .until(
                        () -> consumed.sql("SELECT order_id FROM shipment ORDER BY place")
                                .query(String.class)
                                .list(),
                        bodies -> bodies.size() >= count);
    }

    private List<String> keysIn(RocketNode broker, int round) {
        return IntStream.range(0, QUEUES)
                .mapToObj(queue -> admin.read(broker, TOPIC, queue))
                .flatMap(List::stream)
                .filter(message -> new String(message.getBody(), UTF_8).endsWith("/" + round))
                .map(MessageExt::getKeys)
                .distinct()
                .toList();
    }

    private List<List<String>> bodiesByQueue(int queues) {
        return Stream.of(first, second)
                .flatMap(broker -> IntStream.range(0, queues).mapToObj(queue -> admin.read(broker, TOPIC, queue)))
                .map(messages -> messages.stream()
                        .map(message -> new String(message.getBody(), UTF_8))
                        .toList())
                .toList();
    }

    private List<String> storedQueues() {
        return database.sql("SELECT members FROM distlock_txn_relay WHERE participant LIKE 'queues:%'")
                .query(String.class)
                .single()
                .lines()
                .toList();
    }

    private void awaitListed(int queues) {
        await().atMost(TestTimeout.LIMIT).ignoreExceptions().until(() -> admin.listedQueues(TOPIC) == queues);
    }

    private ConfigurableApplicationContext start(String service, Class<?>... more) {
        ConfigurableApplicationContext context =
                Shop.start(deployment.arguments(service, TestRocket.argumentsOf(nameServer.port())), more);
        started.add(context);
        if (started.size() == 1) { // creates the tables that awaitQuiet() reads
            Shop.start(deployment.arguments(Deployment.WAREHOUSE, TestRocket.argumentsOf(nameServer.port())))
                    .close();
        }
        return context;
    }

    private static void sendToAllKeys(ConfigurableApplicationContext sender, int round) {
        TransactionalMessages messages = sender.getBean(TransactionalMessages.class);
        sender.getBean(TransactionTemplate.class)
                .executeWithoutResult(status -> KEYS.forEach(key ->
                        messages.send(RocketMessage.of(TOPIC, key + "/" + round).withKey(key))));
    }
}
