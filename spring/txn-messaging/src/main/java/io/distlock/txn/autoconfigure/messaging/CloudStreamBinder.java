package io.distlock.txn.autoconfigure.messaging;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.MessageProblem;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/** Spring Cloud Stream's Kafka binder, which sends bytes and inherits the serializers of {@code spring.kafka.producer}. Stateless. */
final class CloudStreamBinder {

    static final String REMEDY =
            "Leave the serializers of spring.kafka.producer to Spring Cloud Stream. Declare a KafkaTemplate bean with its own serializers,"
                    + " and name it with withTemplate()";

    private static final String BINDER = "org.springframework.cloud.stream.binder.kafka.KafkaMessageChannelBinder";
    private static final String VALUE_SERIALIZER = "spring.kafka.producer.value-serializer";

    private CloudStreamBinder() {}

    static boolean isPresent(@Nullable ClassLoader classLoader) {
        return ClassUtils.isPresent(BINDER, classLoader);
    }

    /** Other serializers fail on bytes instead of changing them. Only warns, because bindings with native encoding are correct. */
    static void warnOfJsonSerializer(Environment environment, @Nullable ClassLoader classLoader, Problems problems) {
        if (isPresent(classLoader)
                && environment.getProperty(VALUE_SERIALIZER, "").endsWith("JsonSerializer")) {
            problems.report(MessageProblem.BINDER_SERIALIZER);
        }
    }
}
