package io.distlock.txn.autoconfigure.messaging;

import io.distlock.diagnostics.Printable;
import io.distlock.diagnostics.catalog.MessageProblem;
import io.distlock.txn.messaging.RocketMessage;
import io.distlock.txn.messaging.TransactionalMessages;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageClientIDSetter;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.spring.core.RocketMQTemplate;
import org.apache.rocketmq.spring.support.RocketMQUtil;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.util.MimeTypeUtils;

/**
 * Converts a message as {@link RocketMQTemplate} does. The template silently drops headers with reserved names, whereas this applies or
 * rejects them. Stateless.
 */
final class RocketConversion {

    private static final Set<String> NAMES = Set.of(MessageConst.PROPERTY_KEYS, MessageConst.PROPERTY_TAGS);
    private static final Set<String> DELAYS = Set.of(
            MessageConst.PROPERTY_DELAY_TIME_LEVEL,
            MessageConst.PROPERTY_TIMER_DELAY_SEC,
            MessageConst.PROPERTY_TIMER_DELAY_MS,
            MessageConst.PROPERTY_TIMER_DELIVER_MS);

    private RocketConversion() {}

    /** @param context trace headers */
    static Message convert(RocketMQTemplate template, RocketMessage message, String id, Map<String, String> context) {
        Map<String, Object> headers = headersOf(message, context);
        headers.put(TransactionalMessages.MESSAGE_ID_HEADER, id);
        headers.forEach((name, value) -> check(name, String.valueOf(value)));

        Object payload = message.payload() instanceof org.springframework.messaging.Message<?> spring
                ? spring.getPayload()
                : message.payload();
        var converted = template.getMessageConverter().toMessage(payload, new MessageHeaders(headers));
        if (converted == null) {
            throw new IllegalArgumentException("The message converter of the RocketMQTemplate cannot convert a "
                    + payload.getClass().getName());
        }
        Message result = RocketMQUtil.convertToRocketMessage(
                template.getMessageConverter(),
                template.getCharset(),
                message.topic(),
                MessageBuilder.fromMessage(converted)
                        .setHeaderIfAbsent(MessageHeaders.CONTENT_TYPE, MimeTypeUtils.TEXT_PLAIN)
                        .build());
        if (result == null) {
            throw new IllegalArgumentException("RocketMQ does not accept a message with an empty payload");
        }

        headers.forEach((name, value) -> {
            if (NAMES.contains(name) || DELAYS.contains(name)) {
                MessageAccessor.putProperty(result, name, String.valueOf(value));
            }
        });
        message.headers().forEach((name, value) -> {
            if (name.equals(MessageHeaders.ID) || name.equals(MessageHeaders.TIMESTAMP)) { // Spring has replaced it
                MessageAccessor.putProperty(result, name, String.valueOf(value));
            }
        });
        result.setWaitStoreMsgOK(true); // otherwise SEND_OK precedes the flush and the replication
        MessageClientIDSetter.setUniqID(result); // so that getMsgId() is the same in every redelivery too
        return result;
    }

    private static Map<String, Object> headersOf(RocketMessage message, Map<String, String> context) {
        Map<String, Object> headers = new HashMap<>();
        if (message.payload() instanceof org.springframework.messaging.Message<?> spring) {
            headers.putAll(spring.getHeaders());
        }
        context.forEach((name, value) -> {
            if (!value.isBlank()) {
                headers.put(name, value);
            }
        });
        headers.putAll(message.headers());
        if (message.tag() != null) {
            headers.put(MessageConst.PROPERTY_TAGS, message.tag());
        }
        if (message.key() != null) {
            headers.putIfAbsent(MessageConst.PROPERTY_KEYS, message.key());
        }
        return headers;
    }

    private static void check(String name, String value) {
        if (name.isBlank() || value.isBlank()) {
            throw invalid(name, "is blank");
        }
        if ((name + value).chars().anyMatch(character -> character == 1 || character == 2)) {
            throw invalid(name, "contains U+0001 or U+0002, with which RocketMQ separates properties");
        }
        if (DELAYS.contains(name) && !value.matches(name.endsWith("_MS") ? "\\d{1,18}" : "\\d{1,9}")) {
            throw invalid(name, "must be a whole number that is not negative, not '%s'".formatted(Printable.of(value)));
        }
        if (MessageConst.STRING_HASH_SET.contains(name) && !NAMES.contains(name) && !DELAYS.contains(name)) {
            throw invalid(name, "has a name that RocketMQ reserves");
        }
    }

    private static IllegalArgumentException invalid(String name, String reason) {
        return MessageProblem.INVALID_PROPERTY.rejection(IllegalArgumentException::new, Printable.of(name), reason);
    }
}
