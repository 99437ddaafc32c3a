package io.distlock.txn.messaging;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Delivers stored messages to their brokers. Implementations are thread-safe. */
@FunctionalInterface
public interface MessageSender {

    /** Returns once the broker has taken responsibility for the message. After an exception the message may have arrived, and is retried. */
    void send(StoredMessage message) throws Exception;

    /** Starts to send a message without blocking. If the result is empty, as by default, the relay calls {@link #send} on another thread. */
    default Optional<Publication> start(StoredMessage message) {
        return Optional.empty();
    }

    /** Whether a failure is the broker's verdict on a message or its destination, which another instance would get too. */
    default boolean isRejection(Throwable failure) {
        return false;
    }

    /** Ends all publications as soon as possible, because another instance may take their messages over. */
    default void abort() {}

    /** A message on its way to the broker. */
    @FunctionalInterface
    interface Publication {

        /**
         * Completes as {@link #send} returns. A {@link java.util.concurrent.CancellationException} means that the publication was aborted,
         * and that nothing is wrong with its message.
         */
        CompletionStage<Void> result();

        /** After a failure, whether the message has left this process, so that the broker may still receive it. */
        default boolean mayArriveLater() {
            return false;
        }

        /**
         * Starts to send the next message of the same key, if the broker cannot accept it without having accepted this one. If the result
         * is empty, as by default, the next message waits for the result of this one.
         */
        default Optional<Publication> follow(StoredMessage next) {
            return Optional.empty();
        }
    }
}
