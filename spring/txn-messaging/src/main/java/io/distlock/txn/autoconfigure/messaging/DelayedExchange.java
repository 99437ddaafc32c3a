package io.distlock.txn.autoconfigure.messaging;

import com.rabbitmq.client.AMQP;
import java.util.Map;

/** Recognizes messages for RabbitMQ's delayed message plugin, which stores them and then reports them as unroutable. Stateless. */
final class DelayedExchange {

    private static final String HEADER = "x-delay";

    /** The plugin routes a message with a longer delay immediately. */
    private static final long DELAY_MILLIS_MAX = (1L << 32) - 1;

    private DelayedExchange() {}

    /** AMQP cannot query the type of an exchange, so only the predeclared ones are known not to delay. */
    static boolean mayDelay(String exchange, AMQP.BasicProperties properties) {
        Map<String, Object> headers = properties.getHeaders();
        Object delay = headers == null ? null : headers.get(HEADER);
        if (delay == null || exchange.isEmpty() || exchange.startsWith("amq.")) {
            return false;
        }
        try {
            long millis = delay instanceof Number number ? number.longValue() : Long.parseLong(delay.toString());
            return millis > 0 && millis <= DELAY_MILLIS_MAX;
        } catch (NumberFormatException e) {
            return false;
        }
    }
}
