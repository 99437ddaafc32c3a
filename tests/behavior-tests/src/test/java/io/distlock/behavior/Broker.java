package io.distlock.behavior;

import io.distlock.devservers.TestTimeout;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;

/** A Kafka broker with a topic for each application. All recordings share it, because it starts slowly. Confined to one thread. */
final class Broker implements AutoCloseable {

    private final List<TopicPartition> partitions = Stream.of(Application.values())
            .map(application -> new TopicPartition(application.id(), 0))
            .toList();
    private final EmbeddedKafkaBroker broker = new EmbeddedKafkaKraftBroker(
                    1, 1, partitions.stream().map(TopicPartition::topic).toArray(String[]::new))
            .brokerProperties(Map.of("broker.session.timeout.ms", Long.toString(TestTimeout.LIMIT.toMillis())));
    private final KafkaConsumer<String, String> consumer;

    Broker() {
        broker.adminTimeout((int) TestTimeout.SECONDS).afterPropertiesSet();
        consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", address(), "fetch.max.wait.ms", "10", "auto.offset.reset", "earliest"),
                new StringDeserializer(),
                new StringDeserializer());
        consumer.assign(partitions);
    }

    String address() {
        return broker.getBrokersAsString();
    }

    /** Describes the messages since the last call, each with its position among those of its key. */
    List<String> takeMessages() {
        List<String> messages = new ArrayList<>();
        Map<String, Integer> positions = new TreeMap<>();
        Map<TopicPartition, Long> ends = consumer.endOffsets(partitions, TestTimeout.LIMIT);
        Wait.until("all messages are read", () -> {
            for (ConsumerRecord<String, String> message : consumer.poll(Duration.ofMillis(100))) {
                String key = message.topic() + "/" + message.key();
                Set<String> headers = new TreeSet<>();
                message.headers().forEach(header -> headers.add(header.key()));
                messages.add("%s #%d: %s %s"
                        .formatted(key, positions.merge(key, 1, Integer::sum), message.value(), headers));
            }
            return partitions.stream().allMatch(partition -> consumer.position(partition) >= ends.get(partition));
        });
        return messages;
    }

    @Override
    public void close() {
        consumer.close();
        broker.destroy();
    }
}
