package io.distlock.txn.tcc.codec;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The classes of Avro and Protocol Buffers that cache data in their fields. Reading their content leaves those caches alone, because
 * stored digests can include them.
 */
enum GeneratedValue {
    AVRO_TEXT("org.apache.avro.util.Utf8"),
    AVRO_SCHEMA("org.apache.avro.Schema"),
    PROTOBUF_BYTES("com.google.protobuf.ByteString"),
    PROTOBUF_ENUM("com.google.protobuf.Descriptors$EnumValueDescriptor"),
    PROTOBUF_MESSAGE("com.google.protobuf.AbstractMessage");

    private static final ClassValue<Optional<GeneratedValue>> KINDS = new ClassValue<>() {
        @Override
        protected Optional<GeneratedValue> computeValue(Class<?> type) {
            return Stream.of(values())
                    .filter(kind -> kind.className.equals(type.getName()))
                    .findFirst()
                    .or(() -> type.getSuperclass() == null ? Optional.empty() : get(type.getSuperclass()));
        }
    };

    private final String className;

    GeneratedValue(String className) {
        this.className = className;
    }

    static Optional<GeneratedValue> of(Class<?> type) {
        return KINDS.get(type);
    }

    Object contentOf(Object value) {
        return switch (this) {
            case AVRO_TEXT ->
                new String(
                        (byte[]) call(value, "getBytes"),
                        0,
                        (int) call(value, "getByteLength"),
                        StandardCharsets.UTF_8);
            case AVRO_SCHEMA -> value.toString();
            case PROTOBUF_BYTES -> call(value, "toByteArray");
            case PROTOBUF_ENUM -> call(value, "getNumber");
            case PROTOBUF_MESSAGE -> fieldsOf(value);
        };
    }

    /** By number. The builder is a copy, so that the strings of a proto2 message stay undecoded. */
    private static Map<Object, Object> fieldsOf(Object message) {
        Map<Object, Object> fields = new HashMap<>();
        Map<?, ?> present = (Map<?, ?>) call(call(message, "toBuilder"), "getAllFields");
        present.forEach((field, value) -> fields.put(
                call(field, "getNumber"), (boolean) call(field, "isMapField") ? entriesOf((List<?>) value) : value));
        fields.put("type", call(call(message, "getDescriptorForType"), "getName"));
        fields.put("unknown", call(call(message, "getUnknownFields"), "toByteArray"));
        return fields;
    }

    private static Map<Object, Object> entriesOf(List<?> entries) {
        Map<Object, Object> byKey = new HashMap<>();
        entries.stream().map(GeneratedValue::fieldsOf).forEach(entry -> byKey.put(entry.getOrDefault(1, ""), entry));
        return byKey;
    }

    private static Object call(Object target, String method) {
        try {
            return target.getClass().getMethod(method).invoke(target);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(
                    "A %s cannot be read".formatted(target.getClass().getName()), e);
        }
    }
}
