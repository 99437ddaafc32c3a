package io.distlock.txn.autoconfigure.messaging;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/** Spring Cloud Stream's Kafka binder, which sends bytes and inherits the serializers of {@code spring.kafka.producer}. Stateless. */
final class CloudStreamBinder {

    static final String REMEDY =
            "Leave the serializers of spring.kafka.producer to Spring Cloud Stream. Declare a KafkaTemplate bean with its own serializers,"
                    + " and name it with withTemplate()";

    private static final Log logger = LogFactory.getLog(CloudStreamBinder.class);
    private static final String BINDER = "org.springframework.cloud.stream.binder.kafka.KafkaMessageChannelBinder";
    private static final String VALUE_SERIALIZER = "spring.kafka.producer.value-serializer";

    private CloudStreamBinder() {}

    static boolean isPresent(@Nullable ClassLoader classLoader) {
        return ClassUtils.isPresent(BINDER, classLoader);
    }

    /** Other serializers fail on bytes instead of changing them. Only warns, because bindings with native encoding are correct. */
    static void warnOfJsonSerializer(Environment environment, @Nullable ClassLoader classLoader) {
        if (isPresent(classLoader)
                && environment.getProperty(VALUE_SERIALIZER, "").endsWith("JsonSerializer")) {
            logger.warn(
                    ("Spring Cloud Stream's Kafka binder inherits the JSON serializer in %s, so bindings without use-native-encoding or a"
                                    + " serializer of their own send Base64 strings. If you set it for transactional messages, remove it. %s")
                            .formatted(VALUE_SERIALIZER, REMEDY));
        }
    }
}
