package io.distlock.txn.messaging;

import io.distlock.diagnostics.catalog.MessageProblem;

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
            throw MessageProblem.TOO_LARGE.rejection(
                    IllegalArgumentException::new,
                    message.address(),
                    "it needs %s characters in Base64, and the limit is %s. Send a reference instead of the data"
                            .formatted(text.length(), MessageLines.LENGTH_MAX));
        }
        return new MessageLine(message.withoutPayload(), text);
    }
}
