package io.distlock.txn.autoconfigure.messaging;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerInterceptor;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.util.ClassUtils;

/** Does to a record what the application's producer would do before it chooses a partition. Thread-safe, as its parts must be. */
final class KafkaSerializers implements AutoCloseable {

    /** Upper bounds of the framing in Kafka's record format 2: batch header and record, and the lengths of one header. */
    private static final int RECORD_OVERHEAD_BYTES = 61 + 21 + 3 * 5;

    private static final int HEADER_OVERHEAD_BYTES = 2 * 5;

    private final Map<String, Object> config;
    private final @Nullable ClassLoader classLoader;
    private final List<Runnable> closers = new ArrayList<>();
    private final List<ProducerInterceptor<Object, Object>> interceptors = new ArrayList<>();
    private final Serializer<Object> keys;
    private final Serializer<Object> values;

    @SuppressWarnings("unchecked")
    KafkaSerializers(ProducerFactory<?, ?> factory, @Nullable ClassLoader classLoader) {
        this.config = new HashMap<>(factory.getConfigurationProperties());
        this.classLoader = classLoader;
        config.putIfAbsent(ProducerConfig.CLIENT_ID_CONFIG, KafkaSender.CLIENT_ID); // a producer always passes one
        this.keys = serializer(factory.getKeySerializer(), ProducerConfig.KEY_SERIALIZER_CLASS_CONFIG, true);
        this.values = serializer(factory.getValueSerializer(), ProducerConfig.VALUE_SERIALIZER_CLASS_CONFIG, false);
        for (Object type : list(ProducerConfig.INTERCEPTOR_CLASSES_CONFIG)) {
            ProducerInterceptor<Object, Object> interceptor = (ProducerInterceptor<Object, Object>) instantiate(type);
            interceptor.configure(config);
            interceptors.add(interceptor);
            closers.add(interceptor::close);
        }
    }

    ProducerRecord<byte[], byte[]> serialize(ProducerRecord<Object, Object> original) {
        ProducerRecord<Object, Object> record = original;
        for (ProducerInterceptor<Object, Object> interceptor : interceptors) {
            record = interceptor.onSend(record);
        }
        requirePartition(record);
        ProducerRecord<byte[], byte[]> serialized = new ProducerRecord<>(
                record.topic(),
                record.partition(),
                record.timestamp(),
                serialize(keys, record, record.key()),
                serialize(values, record, record.value()),
                record.headers());
        requireSize(serialized);
        return serialized;
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
    }

    private byte @Nullable [] serialize(
            Serializer<Object> serializer, ProducerRecord<Object, Object> record, @Nullable Object data) {
        try {
            return serializer.serialize(record.topic(), record.headers(), data);
        } catch (ClassCastException e) {
            String remedy = CloudStreamBinder.isPresent(classLoader)
                    ? CloudStreamBinder.REMEDY
                    : "Set spring.kafka.producer.key-serializer or value-serializer, or name another template";
            throw new IllegalArgumentException(
                    "%s cannot serialize a %s. %s"
                            .formatted(
                                    serializer.getClass().getSimpleName(), ClassUtils.getDescriptiveType(data), remedy),
                    e);
        }
    }

    /** A custom partitioner expects the application's objects, and could fail forever on their bytes. */
    private void requirePartition(ProducerRecord<?, ?> record) {
        Object partitioner = config.get(ProducerConfig.PARTITIONER_CLASS_CONFIG);
        if (record.partition() == null
                && partitioner != null
                && !partitioner.toString().contains("org.apache.kafka.")) {
            throw new IllegalArgumentException(
                    "A transactional message cannot use the custom partitioner.class, because it is stored as bytes."
                            + " Choose its partition with withPartition()");
        }
    }

    private void requireSize(ProducerRecord<byte[], byte[]> record) {
        long size = RECORD_OVERHEAD_BYTES + length(record.key()) + length(record.value());
        for (Header header : record.headers()) {
            size += HEADER_OVERHEAD_BYTES
                    + header.key().getBytes(StandardCharsets.UTF_8).length
                    + length(header.value());
        }
        for (String limit : List.of(ProducerConfig.MAX_REQUEST_SIZE_CONFIG, ProducerConfig.BUFFER_MEMORY_CONFIG)) {
            if (config.containsKey(limit)
                    && size > Long.parseLong(config.get(limit).toString().trim())) {
                throw new IllegalArgumentException("The message for '%s' is too large: it has %d bytes, and %s is %s"
                        .formatted(record.topic(), size, limit, config.get(limit)));
            }
        }
    }

    private static long length(byte @Nullable [] bytes) {
        return bytes == null ? 0 : bytes.length;
    }

    /** The factory's instance, which the factory configures and the application's producer closes; or a new one of the configured class. */
    @SuppressWarnings("unchecked")
    private Serializer<Object> serializer(@Nullable Serializer<?> given, String property, boolean isKey) {
        if (given != null) {
            return (Serializer<Object>) given;
        }
        Object type = Templates.required(config.get(property), "The producer factory has no " + property);
        Serializer<Object> serializer = (Serializer<Object>) instantiate(type);
        serializer.configure(config, isKey);
        closers.add(serializer::close);
        return serializer;
    }

    private List<?> list(String name) {
        return (List<?>) ConfigDef.parseType(name, config.getOrDefault(name, ""), ConfigDef.Type.LIST);
    }

    private Object instantiate(Object type) {
        Class<?> resolved = type instanceof Class<?> known
                ? known
                : ClassUtils.resolveClassName(type.toString().trim(), classLoader);
        return BeanUtils.instantiateClass(resolved);
    }
}
