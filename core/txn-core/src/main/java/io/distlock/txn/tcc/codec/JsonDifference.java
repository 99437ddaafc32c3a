package io.distlock.txn.tcc.codec;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Compares JSON before and after it was an object. Elements may change their places: those of a set do. */
final class JsonDifference {

    private JsonDifference() {}

    /** Where the first difference is, such as {@code .order.id}; what only the second has does not count. */
    static Optional<String> between(JsonNode one, JsonNode other) {
        return Optional.ofNullable(find("", one, other));
    }

    private static @Nullable String find(String path, JsonNode one, @Nullable JsonNode other) {
        if (one.isNull() || one.equals(other)) {
            return null;
        }
        if (other != null && one.isObject() && other.isObject()) {
            for (Map.Entry<String, JsonNode> property : one.properties()) {
                String found = find(path + "." + property.getKey(), property.getValue(), other.get(property.getKey()));
                if (found != null) {
                    return found;
                }
            }
            return null;
        }
        return other != null && one.isArray() && other.isArray() ? inElements(path, one, other) : path;
    }

    private static @Nullable String inElements(String path, JsonNode one, JsonNode other) {
        List<JsonNode> left = new ArrayList<>(other.values());
        int number = 0;
        for (JsonNode element : one.values()) {
            number++;
            int same = 0;
            while (same < left.size() && find("", element, left.get(same)) != null) {
                same++;
            }
            if (same == left.size()) {
                String inside =
                        number <= other.size() ? find(path + "." + number, element, other.get(number - 1)) : null;
                return inside == null ? path + "." + number : inside;
            }
            left.remove(same);
        }
        return null;
    }
}
