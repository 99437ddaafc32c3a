package io.distlock.txn.autoconfigure.messaging;

import io.distlock.txn.messaging.MessageSender;
import io.distlock.txn.messaging.OutgoingMessage;
import io.distlock.txn.messaging.StoredMessage;
import java.util.Map;

/** Serializes and delivers the messages of one kind of broker. Implementations are thread-safe. */
interface MessageBroker<M extends OutgoingMessage> extends MessageSender {

    /** The value of {@link StoredMessage#broker()}. */
    String name();

    Class<M> messageType();

    /**
     * Does everything that needs the application's objects or the caller's thread. Does not wait for the broker.
     *
     * @param context trace headers, unless the message has its own of the same names
     */
    StoredMessage serialize(M message, String id, Map<String, String> context);
}
