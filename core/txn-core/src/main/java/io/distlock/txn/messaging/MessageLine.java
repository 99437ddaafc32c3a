package io.distlock.txn.messaging;

/**
 * A message that is ready to be written.
 *
 * @param address the message without its payload
 */
record MessageLine(StoredMessage address, String text) {

    /** Throws {@link IllegalArgumentException} if the message is too large. */
    static MessageLine of(StoredMessage message) {
        String text = MessageLines.write(message);
        if (text.length() > MessageLines.LENGTH_MAX) {
            text = MessageLines.write(message.withoutCluster());
        }
        if (text.length() > MessageLines.LENGTH_MAX) {
            throw new IllegalArgumentException(
                    "The message for '%s' is too large: it needs %d characters in Base64, and the limit is %d. Send a reference instead of the data"
                            .formatted(message.address(), text.length(), MessageLines.LENGTH_MAX));
        }
        return new MessageLine(message.withoutPayload(), text);
    }

    MessageLine withoutCluster() {
        return of(MessageLines.message(text).withoutCluster());
    }
}
