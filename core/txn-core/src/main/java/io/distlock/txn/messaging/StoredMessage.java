package io.distlock.txn.messaging;

import io.distlock.diagnostics.catalog.MessageProblem;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A serialized message, which can be delivered without the application's classes.
 *
 * @param broker {@code kafka}, {@code rabbit} or {@code rocket}
 * @param template the name of the template bean
 * @param destination the topic or exchange
 * @param fields the rest, in the terms of the broker
 */
public record StoredMessage(String id, String broker, String template, String destination, Map<String, String> fields) {

    /** The fields by which messages keep their order: this one for Kafka and RocketMQ, and the next for RabbitMQ. */
    public static final String KEY = "key";

    public static final String ROUTING_KEY = "routingKey";

    /** The partition that a Kafka message names. */
    public static final String PARTITION = "partition";

    /** The broker of the instance that stored the message, if known. Releases that predate this field ignore it. */
    public static final String CLUSTER = "cluster";

    public StoredMessage {
        fields = Map.copyOf(fields);
    }

    /** Throws {@link IllegalArgumentException} if this much data cannot be stored. Call it before the data is encoded. */
    public static void requireStorable(String destination, long bytes) {
        long bytesMax = MessageLines.LENGTH_MAX / 4 * 3;
        if (bytes > bytesMax) {
            throw MessageProblem.TOO_LARGE.rejection(
                    IllegalArgumentException::new,
                    destination,
                    "it has %s bytes, and the limit is %s. Send a reference instead of the data"
                            .formatted(bytes, bytesMax));
        }
    }

    public Optional<String> key() {
        return Optional.ofNullable(fields.getOrDefault(KEY, fields.get(ROUTING_KEY)));
    }

    /** Identifies the topic or exchange of a template, since templates can have different brokers. The default exchange stands for its queues. */
    String target() {
        return broker + "/" + template + "/" + (destination.isEmpty() ? address() : destination);
    }

    /** Identifies the messages that a broker keeps in order. Those without a key count as one key per partition. */
    String sequence() {
        return target() + key().map(key -> "/key/" + key).orElseGet(() -> "/partition/" + fields.get(PARTITION));
    }

    /** Returns a copy with only the fields that determine where and in which order the message is delivered. */
    StoredMessage withoutPayload() {
        Map<String, String> kept = new HashMap<>(fields);
        kept.keySet().retainAll(Set.of(KEY, ROUTING_KEY, PARTITION));
        return new StoredMessage(id, broker, template, destination, kept);
    }

    /** The topic, or the exchange and routing key. The key of another broker is business data, and is not shown. */
    String address() {
        return fields.containsKey(ROUTING_KEY) ? destination + "/" + fields.get(ROUTING_KEY) : destination;
    }
}
