package io.distlock.txn.autoconfigure.messaging;

import io.distlock.txn.messaging.KafkaMessage;
import io.distlock.txn.messaging.OutgoingMessage;
import io.distlock.txn.messaging.RabbitMessage;
import io.distlock.txn.messaging.StoredMessage;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.SenderContext;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/** Serializes a message in a producer span, whose context is stored with it and so survives retries and restarts. Thread-safe. */
record MessageSerializer(MessageBrokers brokers, Supplier<ObservationRegistry> observations) {

    StoredMessage serialize(OutgoingMessage message, String id) {
        Map<String, String> headers = new LinkedHashMap<>();
        SenderContext<Map<String, String>> context =
                new SenderContext<>((carrier, name, value) -> headers.put(name, value), Kind.PRODUCER);
        context.setCarrier(headers);
        Observation observation = Observation.createNotStarted(
                        "distlock.transaction.message", () -> context, observations.get())
                .contextualName("store message")
                .lowCardinalityKeyValue("broker", brokerOf(message))
                .highCardinalityKeyValue("message.id", id)
                .start();
        try (Observation.Scope scope = observation.openScope()) {
            return brokers.serialize(message, id, headers);
        } catch (RuntimeException e) {
            observation.error(e);
            throw e instanceof IllegalArgumentException
                    ? e
                    : new IllegalArgumentException("The message cannot be serialized: " + e.getMessage(), e);
        } finally {
            observation.stop();
        }
    }

    private static String brokerOf(OutgoingMessage message) {
        if (message instanceof KafkaMessage) {
            return "kafka";
        }
        return message instanceof RabbitMessage ? "rabbit" : "rocket";
    }
}
