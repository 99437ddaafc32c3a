package io.distlock.txn.tcc.codec;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.json.JsonMapper;

/** Reads and extends recorded arguments without their classes. All versions ignore unknown fields after {@code arguments}. Stateless. */
public final class ArgumentRecord {

    /** The capacity of the smallest {@code arguments} column, in characters. */
    public static final int LENGTH_MAX = 1024 * 1024;

    private static final JsonMapper JSON = new JsonMapper();

    private ArgumentRecord() {}

    /** Appends a field; empty if the column has no room for it, or the text is not a record. */
    public static Optional<String> append(String text, String field, Object value) {
        if (!text.endsWith("}")) {
            return Optional.empty();
        }
        String suffix = ArgumentCodec.escapeHalves(JSON.writeValueAsString(Map.of(field, value)));
        String extended = text.substring(0, text.length() - 1) + "," + suffix.substring(1);
        return extended.length() <= LENGTH_MAX ? Optional.of(extended) : Optional.empty();
    }

    /** As {@link #append}, but throws {@link IllegalArgumentException} if there is no room. */
    public static String extend(String text, String field, Object value) {
        return append(text, field, value)
                .orElseThrow(() -> new IllegalArgumentException(
                        "The arguments and the result of a try must not exceed %d characters of JSON together"
                                .formatted(LENGTH_MAX)));
    }

    /** Returns the text of a top-level scalar field. */
    public static Optional<String> field(String text, String field) {
        try (JsonParser json = JSON.createParser(text)) {
            json.nextToken();
            for (String name = json.nextName(); name != null; name = json.nextName()) {
                if (json.nextToken().isScalarValue() && name.equals(field)) {
                    return Optional.of(json.getString());
                }
                json.skipChildren();
            }
        }
        return Optional.empty();
    }

    /** Returns each value as it was written, by a path that starts with the name of its parameter. */
    public static Map<String, String> flatten(String text, List<String> parameters) {
        Map<String, String> values = new LinkedHashMap<>();
        try (JsonParser json = JSON.createParser(text)) {
            JsonToken token = json.nextToken();
            while (token != null && token != JsonToken.START_ARRAY) {
                token = json.nextToken();
            }
            for (int i = 0; token != null && json.nextToken() != JsonToken.END_ARRAY; i++) {
                flatten(json, i < parameters.size() ? parameters.get(i) : "arg" + i, values);
            }
        }
        return values;
    }

    private static void flatten(JsonParser json, String path, Map<String, String> values) {
        if (json.hasToken(JsonToken.START_OBJECT)) {
            for (String name = json.nextName(); name != null; name = json.nextName()) {
                json.nextToken();
                flatten(json, path + "." + name, values);
            }
        } else if (json.hasToken(JsonToken.START_ARRAY)) {
            for (int i = 0; json.nextToken() != JsonToken.END_ARRAY; i++) {
                flatten(json, path + "[" + i + "]", values);
            }
        } else {
            values.put(path, json.getString());
        }
    }
}
