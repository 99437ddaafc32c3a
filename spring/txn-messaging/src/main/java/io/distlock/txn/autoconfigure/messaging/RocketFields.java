package io.distlock.txn.autoconfigure.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.distlock.diagnostics.catalog.MessageProblem;
import io.distlock.txn.messaging.StoredMessage;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.jspecify.annotations.Nullable;

/** The stored fields of a RocketMQ message. The body is in Base64. */
final class RocketFields {

    private static final String BODY = "body";
    private static final String FLAG = "flag";
    private static final String PROPERTY = "property.";

    /** A broker stores 32,767 bytes, including the properties that it adds for delays and retries. */
    private static final int PROPERTIES_BYTES_MAX = 31_000;

    private RocketFields() {}

    /** @param key selects the queue; null to use the message's KEYS */
    static Map<String, String> of(Message message, @Nullable String key) {
        int propertiesBytes =
                MessageDecoder.messageProperties2String(message.getProperties()).getBytes(UTF_8).length;
        if (propertiesBytes > PROPERTIES_BYTES_MAX) {
            throw MessageProblem.TOO_LARGE.rejection(
                    IllegalArgumentException::new,
                    message.getTopic(),
                    "its key, tag and headers have %s bytes, and the limit is %s. Move the data to the payload"
                            .formatted(propertiesBytes, PROPERTIES_BYTES_MAX));
        }
        StoredMessage.requireStorable(message.getTopic(), message.getBody().length);

        Map<String, String> fields = new HashMap<>();
        fields.put(BODY, Base64.getEncoder().encodeToString(message.getBody()));
        fields.put(FLAG, Integer.toString(message.getFlag()));
        message.getProperties().forEach((name, value) -> fields.put(PROPERTY + name, value));
        String order = key != null ? key : message.getKeys();
        if (order != null) {
            fields.put(StoredMessage.KEY, order);
        }
        return fields;
    }

    /** The message group is the key, or its hash if a property might not hold it. A message without a key is a group of its own. */
    static Message toFifoMessage(StoredMessage stored) {
        String key = stored.key().orElse(stored.id());
        Object group = key.matches("\\P{Cntrl}{1,64}") ? key : UUID.nameUUIDFromBytes(key.getBytes(UTF_8));
        Message message = toMessage(stored);
        message.getProperties().putIfAbsent(MessageConst.PROPERTY_SHARDING_KEY, group.toString());
        return message;
    }

    static Message toMessage(StoredMessage stored) {
        Map<String, String> fields = stored.fields();
        Message message =
                new Message(stored.destination(), Base64.getDecoder().decode(Objects.requireNonNull(fields.get(BODY))));
        message.setFlag(Integer.parseInt(Objects.requireNonNull(fields.get(FLAG))));
        fields.forEach((name, value) -> {
            if (name.startsWith(PROPERTY)) {
                MessageAccessor.putProperty(message, name.substring(PROPERTY.length()), value);
            }
        });
        return message;
    }
}
