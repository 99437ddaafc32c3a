package io.distlock.messages;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.distlock.devservers.FreePorts;
import io.distlock.devservers.TcpProxy;
import io.distlock.devservers.TestTimeout;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;

/** An embedded KRaft broker that creates no topics by itself. */
final class TestKafka implements TestBroker {

    private final int behindNetworkPort = FreePorts.next();
    private final TcpProxy network = TcpProxy.start("127.0.0.1", behindNetworkPort);

    /** Clients connect to the address that their listener advertises, so the proxy needs a listener of its own. */
    private final EmbeddedKafkaBroker broker = new EmbeddedKafkaKraftBroker(1, 1)
            .brokerProperties(Map.of(
                    "auto.create.topics.enable",
                    "false",
                    "broker.session.timeout.ms", // after a longer pause, the controller fences the only broker
                    Long.toString(TestTimeout.LIMIT.toMillis()),
                    "listeners",
                    "EXTERNAL://localhost:0,CONTROLLER://localhost:0,PROXIED://127.0.0.1:" + behindNetworkPort,
                    "advertised.listeners",
                    "EXTERNAL://localhost:0,PROXIED://127.0.0.1:" + network.port(),
                    "listener.security.protocol.map",
                    "EXTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT,PROXIED:PLAINTEXT"));

    TestKafka() {
        broker.adminTimeout((int) TestTimeout.SECONDS).afterPropertiesSet();
    }

    @Override
    public int port() {
        String address = broker.getBrokersAsString();
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    @Override
    public TcpProxy network() {
        return network;
    }

    @Override
    public List<String> arguments(int port) {
        return List.of(
                "--shop.broker=kafka",
                "--spring.kafka.bootstrap-servers=127.0.0.1:" + port,
                "--spring.kafka.consumer.auto-offset-reset=earliest",
                "--spring.kafka.producer.properties.max.block.ms=3000");
    }

    @Override
    public void declare(String destination) {
        broker.addTopics(destination);
    }

    @Override
    public List<Received> received(String destination) {
        List<TopicPartition> partitions = List.of(new TopicPartition(destination, 0));
        List<Received> received = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", broker.getBrokersAsString(), "fetch.max.wait.ms", "10"),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            long end = consumer.endOffsets(partitions).get(partitions.get(0));
            while (consumer.position(partitions.get(0)) < end) {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> {
                    Map<String, String> headers = new HashMap<>();
                    record.headers().forEach(header -> headers.put(header.key(), new String(header.value(), UTF_8)));
                    received.add(new Received(record.key(), record.value(), headers));
                });
            }
        }
        return received;
    }

    @Override
    public void close() {
        network.close();
        broker.destroy();
    }
}
