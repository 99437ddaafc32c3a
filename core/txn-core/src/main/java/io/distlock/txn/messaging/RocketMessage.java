package io.distlock.txn.messaging;

import io.distlock.diagnostics.Printable;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A RocketMQ message.
 *
 * <pre>{@code
 * messages.send(RocketMessage.of("orders", event).withTag("placed").withKey(order.id()));
 * }</pre>
 *
 * @param key selects the queue, as the hash key of {@code syncSendOrderly} does. It and the header {@code KEYS} default to each other
 * @param payload goes through the template's message converter. A Spring Messaging {@code Message} also contributes its headers
 * @param headers user properties, each sent as its {@code toString()}. Of the names that RocketMQ reserves, {@code KEYS}, {@code TAGS},
 *     {@code DELAY}, {@code TIMER_DELAY_SEC}, {@code TIMER_DELAY_MS} and {@code TIMER_DELIVER_MS} have their usual meaning, and the others
 *     are rejected
 * @param template the name of a {@code RocketMQTemplate} bean; null for the only or primary one
 */
public record RocketMessage(
        String topic,
        @Nullable String tag,
        @Nullable String key,
        Object payload,
        Map<String, Object> headers,
        @Nullable String template)
        implements OutgoingMessage {

    private static final Pattern TOPIC = Pattern.compile("[%|A-Za-z0-9_-]{1,127}");

    public RocketMessage {
        if (!TOPIC.matcher(topic).matches()) {
            throw new IllegalArgumentException(
                    "A RocketMQ topic must match %s, not '%s'".formatted(TOPIC, Printable.of(topic)));
        }
        Objects.requireNonNull(payload, "A RocketMQ message needs a payload");
        headers = Map.copyOf(headers);
    }

    /**
     * Creates a message without a key.
     *
     * @param destination a topic, or {@code topic:tag} as for {@code RocketMQTemplate}
     */
    public static RocketMessage of(String destination, Object payload) {
        String[] parts = destination.split(":", 2);
        String tag = parts.length == 2 && !parts[1].isEmpty() ? parts[1] : null;
        return new RocketMessage(parts[0], tag, null, payload, Map.of(), null);
    }

    public RocketMessage withTag(String newTag) {
        return new RocketMessage(topic, newTag, key, payload, headers, template);
    }

    /** Uses the key's {@code toString()}. */
    public RocketMessage withKey(Object newKey) {
        return new RocketMessage(topic, tag, newKey.toString(), payload, headers, template);
    }

    public RocketMessage withHeader(String name, Object value) {
        Map<String, Object> extended = new LinkedHashMap<>(headers);
        extended.put(name, Objects.requireNonNull(value, () -> "Header '%s' is null".formatted(name)));
        return new RocketMessage(topic, tag, key, payload, extended, template);
    }

    public RocketMessage withTemplate(String beanName) {
        return new RocketMessage(topic, tag, key, payload, headers, beanName);
    }
}
