package io.distlock.txn.tcc.codec;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Finds recorded fields that today's classes ignore, typically after a rename. Stateless. */
final class RemovedFields {

    private RemovedFields() {}

    /**
     * Returns paths such as {@code 1.lines.sku}: the number of the argument, then field names.
     *
     * @param roundTrip reads a record with today's classes and writes it again
     */
    static List<String> find(JsonNode recorded, UnaryOperator<JsonNode> roundTrip) {
        JsonNode rewritten = roundTrip.apply(recorded);
        Map<String, List<Field>> missing = fields(recorded);
        missing.keySet().removeAll(fields(rewritten).keySet());
        return missing.keySet().stream()
                .filter(path -> {
                    // A field that is read under an alias is not written back either, but omitting it changes the
                    // result.
                    JsonNode without = recorded.deepCopy();
                    fields(without).getOrDefault(path, List.of()).forEach(field -> field.owner()
                            .remove(field.name()));
                    try {
                        return roundTrip.apply(without).equals(rewritten)
                                || !roundTrip.apply(recorded).equals(rewritten);
                    } catch (IllegalStateException e) {
                        return false; // the field is required
                    }
                })
                .toList();
    }

    private static Map<String, List<Field>> fields(JsonNode record) {
        Map<String, List<Field>> fields = new LinkedHashMap<>();
        int number = 1;
        for (JsonNode argument : record.path("arguments")) {
            collect(String.valueOf(number++), argument, fields);
        }
        return fields;
    }

    private static void collect(String path, JsonNode node, Map<String, List<Field>> fields) {
        if (node instanceof ObjectNode object) {
            for (Map.Entry<String, JsonNode> property : object.properties()) {
                if (!property.getValue().isNull()) {
                    String child = path + "." + property.getKey();
                    fields.computeIfAbsent(child, key -> new ArrayList<>()).add(new Field(object, property.getKey()));
                    collect(child, property.getValue(), fields);
                }
            }
        } else {
            node.forEach(element -> collect(path, element, fields));
        }
    }

    private record Field(ObjectNode owner, String name) {}
}
