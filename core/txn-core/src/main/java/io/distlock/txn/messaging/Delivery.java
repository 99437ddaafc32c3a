package io.distlock.txn.messaging;

import io.distlock.diagnostics.Printable;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to send messages in order. It ends at the first failure.
 *
 * @param isRetry whether the first message has failed before, so that nothing is sent behind it until it is acknowledged
 * @param isPermitted asked before each message, on any thread
 * @param onEnd called once, on the relay's thread, when none of the messages is in flight any more
 */
record Delivery(List<StoredMessage> messages, boolean isRetry, BooleanSupplier isPermitted, Consumer<Result> onEnd) {

    /**
     * How far a delivery got.
     *
     * @param delivered the number of leading messages that the broker has acknowledged
     * @param error why the next message failed; null if there is none, or the attempt was only interrupted
     * @param isRejected whether the error lies in the message or its destination, rather than in this instance
     * @param mayArriveLater whether a message without an acknowledgement may still be on its way
     */
    record Result(int delivered, @Nullable String error, boolean isRejected, boolean mayArriveLater) {

        static final Result NONE = new Result(0, null, false, false);
    }

    static String describe(StoredMessage message, String instance, Throwable failure) {
        return "Message %s for '%s' on %s: %s"
                .formatted(message.id(), Printable.of(message.address()), instance, Printable.of(failure));
    }
}
