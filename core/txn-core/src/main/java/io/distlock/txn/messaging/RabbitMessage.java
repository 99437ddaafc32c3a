package io.distlock.txn.messaging;

import io.distlock.diagnostics.Printable;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A RabbitMQ message. By default, it is published as mandatory, and retried until a queue accepts it.
 *
 * @param exchange empty for the default exchange
 * @param payload goes through the template's message converter, unless it is a Spring AMQP {@code Message}, which can also set properties
 *     such as the priority
 * @param template the name of a {@code RabbitTemplate} bean; null for the only or primary one
 * @param mandatory whether an unroutable message is retried instead of dropped. A delayed exchange reports every message with a
 *     positive {@code x-delay} header as unroutable, so such a message is retried only if the broker shows that its exchange has another type
 */
public record RabbitMessage(
        String exchange,
        String routingKey,
        Object payload,
        Map<String, Object> headers,
        @Nullable String template,
        boolean mandatory)
        implements OutgoingMessage {

    /** AMQP's short string. */
    private static final int NAME_BYTES_MAX = 255;

    public RabbitMessage {
        requireShort("An exchange name", exchange);
        requireShort("A routing key", routingKey);
        Objects.requireNonNull(payload, "payload");
        headers = Map.copyOf(headers);
    }

    public static RabbitMessage of(String exchange, String routingKey, Object payload) {
        return new RabbitMessage(exchange, routingKey, payload, Map.of(), null, true);
    }

    public RabbitMessage withHeader(String name, Object value) {
        Map<String, Object> extended = new LinkedHashMap<>(headers);
        extended.put(name, Objects.requireNonNull(value, () -> "Header '%s' is null".formatted(name)));
        return new RabbitMessage(exchange, routingKey, payload, extended, template, mandatory);
    }

    public RabbitMessage withTemplate(String beanName) {
        return new RabbitMessage(exchange, routingKey, payload, headers, beanName, mandatory);
    }

    /** With {@code false}, the message counts as delivered even if no queue is bound for it, as suits events without subscribers. */
    public RabbitMessage withMandatory(boolean value) {
        return new RabbitMessage(exchange, routingKey, payload, headers, template, value);
    }

    private static void requireShort(String what, String name) {
        if (name.getBytes(StandardCharsets.UTF_8).length > NAME_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "%s must not exceed %d bytes: '%s'".formatted(what, NAME_BYTES_MAX, Printable.of(name)));
        }
    }
}
