package io.distlock.txn.autoconfigure.messaging;

import io.distlock.txn.messaging.MessageSender;
import io.distlock.txn.messaging.OutgoingMessage;
import io.distlock.txn.messaging.StoredMessage;
import java.util.Map;
import java.util.OptionalInt;

/** Serializes and delivers the messages of one kind of broker. Implementations are thread-safe. */
interface MessageBroker<M extends OutgoingMessage> extends MessageSender {

    int KEY_GROUPS = 16;

    /** The value of {@link StoredMessage#broker()}. */
    String name();

    Class<M> messageType();

    /**
     * Does everything that needs the application's objects or the caller's thread. Does not wait for the broker.
     *
     * @param context trace headers, unless the message has its own of the same names
     */
    StoredMessage serialize(M message, String id, Map<String, String> context);

    /** Groups of keys stand for the queues, which only the broker or a blocking call can name. */
    @Override
    default OptionalInt partitionOf(StoredMessage message) {
        return OptionalInt.of(Math.floorMod(message.key().orElse("").hashCode(), KEY_GROUPS));
    }
}
