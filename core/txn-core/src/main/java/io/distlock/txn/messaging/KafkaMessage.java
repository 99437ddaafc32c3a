package io.distlock.txn.messaging;

import io.distlock.diagnostics.Printable;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A Kafka record.
 *
 * @param value null for a tombstone. A Spring Messaging {@code Message} goes through the template's message converter first
 * @param partition null to let the producer choose by the key
 * @param headers a {@code byte[]} is sent as it is, any other value as its {@code toString()} in UTF-8
 * @param template the name of a {@code KafkaTemplate} bean; null for the only or primary one
 */
public record KafkaMessage(
        String topic,
        @Nullable Object key,
        @Nullable Object value,
        @Nullable Integer partition,
        Map<String, Object> headers,
        @Nullable String template)
        implements OutgoingMessage {

    private static final Pattern TOPIC = Pattern.compile("(?![.]{1,2}$)[A-Za-z0-9._-]{1,249}");

    public KafkaMessage {
        if (!TOPIC.matcher(topic).matches()) {
            throw new IllegalArgumentException(
                    "A Kafka topic must match [A-Za-z0-9._-]{1,249}, not '%s'".formatted(Printable.of(topic)));
        }
        if (partition != null && partition < 0) {
            throw new IllegalArgumentException("A partition must not be negative: " + partition);
        }
        headers = Map.copyOf(headers);
    }

    /** Creates a record without a key. */
    public static KafkaMessage of(String topic, @Nullable Object value) {
        return of(topic, null, value);
    }

    public static KafkaMessage of(String topic, @Nullable Object key, @Nullable Object value) {
        return new KafkaMessage(topic, key, value, null, Map.of(), null);
    }

    public KafkaMessage withPartition(int number) {
        return new KafkaMessage(topic, key, value, number, headers, template);
    }

    public KafkaMessage withHeader(String name, Object headerValue) {
        Map<String, Object> extended = new LinkedHashMap<>(headers);
        extended.put(name, Objects.requireNonNull(headerValue, () -> "Header '%s' is null".formatted(name)));
        return new KafkaMessage(topic, key, value, partition, extended, template);
    }

    public KafkaMessage withTemplate(String beanName) {
        return new KafkaMessage(topic, key, value, partition, headers, beanName);
    }
}
