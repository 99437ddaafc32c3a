package io.distlock.txn.autoconfigure.messaging;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ShutdownSignalException;
import java.io.IOException;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognizes messages for RabbitMQ's delayed message plugin, which stores them and then reports them as unroutable. Stateless. */
final class DelayedExchange {

    private static final String HEADER = "x-delay";

    /** The plugin routes a message with a longer delay immediately. */
    private static final long DELAY_MILLIS_MAX = (1L << 32) - 1;

    /** RabbitMQ compares the type first, so any other difference means that the exchange is a direct one. It cuts a long text off. */
    private static final Pattern DIFFERENCE = Pattern.compile(
            "PRECONDITION_FAILED - inequivalent arg '(?:type' .* but current is '+([^']+)'+|(?!type').*)");

    enum Type {
        DELAYED,
        ORDINARY,
        /** The broker does not show it, as to a user without the configure permission. */
        UNKNOWN
    }

    private DelayedExchange() {}

    /**
     * AMQP cannot query the type of an exchange, but the refusal to declare it differently names it. The invalid argument keeps the declaration
     * from creating an exchange that has just been deleted. The broker closes the channel.
     */
    static Type typeOf(String exchange, Channel channel) throws IOException {
        try {
            channel.exchangeDeclare(exchange, "direct", true, false, Map.of("alternate-exchange", 0));
            return Type.ORDINARY;
        } catch (IOException e) {
            if (!(e.getCause() instanceof ShutdownSignalException signal
                    && signal.getReason() instanceof AMQP.Channel.Close close)) {
                throw e;
            }
            Matcher difference = DIFFERENCE.matcher(close.getReplyText());
            if (!difference.matches()) {
                return Type.UNKNOWN;
            }
            return "x-delayed-message".equals(difference.group(1)) ? Type.DELAYED : Type.ORDINARY;
        }
    }

    /** Whether the plugin would delay the message. The predeclared exchanges never do. */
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
