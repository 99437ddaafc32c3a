package io.distlock.messages;

import io.distlock.devservers.TcpProxy;
import io.distlock.txn.messaging.TransactionalMessages;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** A running broker, as the tests see it. A destination is a topic, or a queue on the default exchange. */
interface TestBroker extends AutoCloseable {

    record Received(String key, String body, Map<String, String> headers) {

        String id() {
            return Objects.requireNonNull(headers.get(TransactionalMessages.MESSAGE_ID_HEADER));
        }
    }

    int port();

    /** A second way to the broker. Breaking it is an outage for the services that use its port, and for no others. */
    TcpProxy network();

    /** The arguments of a service that connects to the given port. */
    List<String> arguments(int port);

    void declare(String destination);

    /** Returns everything that has arrived so far, in order. */
    List<Received> received(String destination);

    @Override
    void close();
}
