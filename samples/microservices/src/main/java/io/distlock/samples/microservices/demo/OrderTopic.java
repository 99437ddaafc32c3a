package io.distlock.samples.microservices.demo;

import io.distlock.txn.messaging.TransactionalMessages;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;

/** An embedded Kafka broker with the topic {@code orders}. Confined to one thread. */
final class OrderTopic implements AutoCloseable {

    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);
    private static final int ADMIN_TIMEOUT_SECONDS = 120;

    private final EmbeddedKafkaBroker broker = new EmbeddedKafkaKraftBroker(1, 1, PARTITION.topic());

    OrderTopic() {
        // Kafka prints its metadata to standard output while it formats its storage.
        PrintStream console = System.out;
        System.setOut(new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));
        try {
            broker.adminTimeout(ADMIN_TIMEOUT_SECONDS).afterPropertiesSet();
        } finally {
            System.setOut(console);
        }
    }

    String bootstrapServers() {
        return broker.getBrokersAsString();
    }

    /** Returns the events that have arrived, without redeliveries. */
    Collection<String> events() {
        Map<String, String> byId = new LinkedHashMap<>();
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", bootstrapServers()), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(PARTITION));
            consumer.seekToBeginning(List.of(PARTITION));
            long end = consumer.endOffsets(List.of(PARTITION)).getOrDefault(PARTITION, 0L);
            while (consumer.position(PARTITION) < end) {
                for (ConsumerRecord<String, String> record : consumer.poll(POLL_TIMEOUT)) {
                    byte[] id = record.headers()
                            .lastHeader(TransactionalMessages.MESSAGE_ID_HEADER)
                            .value();
                    byId.put(new String(id, StandardCharsets.UTF_8), record.value());
                }
            }
        }
        return byId.values();
    }

    @Override
    public void close() {
        broker.destroy();
    }
}
