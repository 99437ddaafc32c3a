package io.distlock.txn.tcc.codec;

import java.io.Serializable;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Currency;
import java.util.Date;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.module.SimpleModule;

/**
 * The JDK types of values that are declared as {@code Object}, {@code Number} or {@code Serializable}, by JSON pointer. A hint selects from a
 * fixed list and never loads a class; an unknown hint is ignored. Confined to one thread.
 */
final class TypeHints {

    /** The field of the record that holds the hints. */
    static final String FIELD = "types";

    private static final String SET = "Set";

    /** The names are stored. String, Integer and Boolean need no hint. */
    private static final Map<String, Class<?>> TYPES = Map.ofEntries(
            Map.entry("Byte", Byte.class),
            Map.entry("Short", Short.class),
            Map.entry("Long", Long.class),
            Map.entry("Float", Float.class),
            Map.entry("Double", Double.class),
            Map.entry("Character", Character.class),
            Map.entry("BigInteger", BigInteger.class),
            Map.entry("BigDecimal", BigDecimal.class),
            Map.entry("UUID", UUID.class),
            Map.entry("URI", URI.class),
            Map.entry("Locale", Locale.class),
            Map.entry("Currency", Currency.class),
            Map.entry("Date", Date.class),
            Map.entry("Timestamp", Timestamp.class),
            Map.entry("Instant", Instant.class),
            Map.entry("LocalDate", LocalDate.class),
            Map.entry("LocalTime", LocalTime.class),
            Map.entry("LocalDateTime", LocalDateTime.class),
            Map.entry("OffsetDateTime", OffsetDateTime.class),
            Map.entry("OffsetTime", OffsetTime.class),
            Map.entry("ZonedDateTime", ZonedDateTime.class),
            Map.entry("Duration", Duration.class),
            Map.entry("Period", Period.class),
            Map.entry("Year", Year.class),
            Map.entry("YearMonth", YearMonth.class),
            Map.entry("MonthDay", MonthDay.class),
            Map.entry("SqlDate", java.sql.Date.class),
            Map.entry("SqlTime", java.sql.Time.class),
            Map.entry("Bytes", byte[].class));

    private final Map<String, String> hints;
    private final Map<String, String> used = new LinkedHashMap<>();

    TypeHints(Map<String, String> hints) {
        this.hints = new HashMap<>(hints);
    }

    /**
     * For a mapper that has a {@code TypeHints} attribute: writing collects hints and produces no usable JSON, reading applies them. Jackson
     * does the traversal, so that the pointers follow its annotations.
     */
    static SimpleModule module() {
        SimpleModule module = new SimpleModule();
        TYPES.forEach((name, type) -> module.addSerializer(type, new HintCollector(name)));
        module.addSerializer(Set.class, new HintCollector(SET));
        module.addDeserializer(Object.class, new HintedDeserializer<>(Object.class));
        module.addDeserializer(Number.class, new HintedDeserializer<>(Number.class));
        module.addDeserializer(Serializable.class, new HintedDeserializer<>(Serializable.class));
        return module;
    }

    boolean isEmpty() {
        return hints.isEmpty();
    }

    /** The hints that reading has needed; the other values have a declared type. */
    Map<String, String> used() {
        return used;
    }

    private String use(String pointer) {
        String hint = hints.get(pointer);
        if (hint == null) {
            return "";
        }
        used.put(pointer, hint);
        return hint;
    }

    private static final class HintCollector extends ValueSerializer<Object> {

        private final String name;

        HintCollector(String name) {
            this.name = name;
        }

        @Override
        public void serialize(Object value, JsonGenerator json, SerializationContext context) {
            if (value instanceof Set<?> set) {
                context.writeValue(json, new ArrayList<>(set));
            } else {
                json.writeNull();
            }
            ((TypeHints) context.getAttribute(TypeHints.class))
                    .hints.put(json.streamWriteContext().pathAsPointer().toString(), name);
        }
    }

    private static final class HintedDeserializer<T> extends ValueDeserializer<T> {

        private final Class<T> declared;

        HintedDeserializer(Class<T> declared) {
            this.declared = declared;
        }

        @Override
        public @Nullable T deserialize(JsonParser json, DeserializationContext context) {
            Object value = read(json, context);
            return value == null || declared.isInstance(value)
                    ? declared.cast(value)
                    : context.reportInputMismatch(declared, "Expected a %s", declared.getSimpleName());
        }

        private static @Nullable Object read(JsonParser json, DeserializationContext context) {
            String hint = ((TypeHints) context.getAttribute(TypeHints.class))
                    .use(json.streamReadContext().pathAsPointer().toString());
            Class<?> type = TYPES.get(hint);
            if (type != null && !json.hasToken(JsonToken.VALUE_NULL)) {
                return context.readValue(json, type);
            }
            return switch (json.currentToken()) {
                case START_OBJECT -> {
                    Map<String, @Nullable Object> map = new LinkedHashMap<>();
                    for (String key = json.nextName(); key != null; key = json.nextName()) {
                        json.nextToken();
                        map.put(key, read(json, context));
                    }
                    yield map;
                }
                case START_ARRAY -> {
                    List<@Nullable Object> list = new ArrayList<>();
                    while (json.nextToken() != JsonToken.END_ARRAY) {
                        list.add(read(json, context));
                    }
                    yield hint.equals(SET) ? new LinkedHashSet<>(list) : list;
                }
                case VALUE_STRING -> json.getString();
                case VALUE_NUMBER_INT -> json.getNumberValue();
                case VALUE_NUMBER_FLOAT -> json.getDoubleValue();
                case VALUE_TRUE, VALUE_FALSE -> json.getBooleanValue();
                case VALUE_NULL -> null;
                default -> context.handleUnexpectedToken(Object.class, json);
            };
        }
    }
}
