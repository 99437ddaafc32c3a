package io.distlock.txn.autoconfigure.messaging;

import java.io.Serial;
import org.springframework.amqp.AmqpException;

/** RabbitMQ has received a message, but no queue has accepted it. */
final class RabbitRejectionException extends AmqpException {

    @Serial
    private static final long serialVersionUID = 1L;

    RabbitRejectionException(String message) {
        super(message);
    }
}
