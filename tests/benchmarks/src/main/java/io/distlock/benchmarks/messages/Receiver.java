package io.distlock.benchmarks.messages;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** The consumer of the topic, which reports each event to its series. Series are created by one thread. */
final class Receiver implements AutoCloseable {

    private final List<Series> series = new CopyOnWriteArrayList<>();
    private volatile boolean closed;

    Receiver(Broker broker) {
        new Thread(() -> consume(broker.near()), "receiver").start();
    }

    Series newSeries() {
        Series next = new Series(series.size());
        series.add(next);
        return next;
    }

    @Override
    public void close() {
        closed = true;
    }

    private void consume(String address) {
        try (KafkaConsumer<String, byte[]> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", address, "auto.offset.reset", "earliest"),
                new StringDeserializer(),
                new ByteArrayDeserializer())) {
            consumer.assign(IntStream.range(0, Broker.PARTITIONS)
                    .mapToObj(partition -> new TopicPartition(Broker.TOPIC, partition))
                    .toList());
            while (!closed) {
                for (ConsumerRecord<String, byte[]> record : consumer.poll(Duration.ofMillis(500))) {
                    String[] key = record.key().split("-", 2);
                    series.get(Integer.parseInt(key[0])).arrive(Integer.parseInt(key[1]));
                }
            }
        }
    }
}
