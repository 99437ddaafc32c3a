package io.distlock.txn.tcc.codec;

import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import tools.jackson.core.io.JsonStringEncoder;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.POJONode;

/** Writes JSON with sorted properties, and decimals without their scale. Stored digests depend on each character. Confined to one thread. */
final class CanonicalJson {

    /** A multiple of three, so that Base64 pads only the last chunk. */
    private static final int CHUNK_BYTES = 3 * 4096;

    /** @param prefix the quoted name with its colon, by which properties are sorted */
    private record Property(String name, String prefix) {}

    private final StringBuilder text = new StringBuilder();
    private final Consumer<String> out;

    /** The sorted properties for each list of names, which the elements of a large argument share. */
    private final Map<List<String>, List<Property>> layouts = new HashMap<>();

    /** That of the previous object. */
    private List<Property> layout = List.of();

    private CanonicalJson(Consumer<String> out) {
        this.out = out;
    }

    /** Passes the text on in pieces, so that large arguments are never in memory as one text. No piece splits a character. */
    static void write(JsonNode node, Consumer<String> out) {
        CanonicalJson json = new CanonicalJson(out);
        json.append(node);
        json.drainAbove(0);
    }

    private void append(JsonNode node) {
        if (node.isObject()) {
            List<Property> properties = layoutOf(node);
            text.append('{');
            for (int i = 0; i < properties.size(); i++) {
                text.append(i == 0 ? "" : ",").append(properties.get(i).prefix());
                append(node.get(properties.get(i).name()));
            }
            text.append('}');
        } else if (node.isArray()) {
            text.append('[');
            for (int i = 0; i < node.size(); i++) {
                text.append(i == 0 ? "" : ",");
                append(node.get(i));
            }
            text.append(']');
        } else if (node instanceof POJONode embedded && embedded.getPojo() instanceof byte[] bytes) {
            text.append('"');
            for (int from = 0; from < bytes.length; from += CHUNK_BYTES) {
                byte[] chunk = Arrays.copyOfRange(bytes, from, Math.min(bytes.length, from + CHUNK_BYTES));
                text.append(Base64.getEncoder().encodeToString(chunk));
                drainAbove(CHUNK_BYTES);
            }
            text.append('"');
        } else if (node.isString()) {
            quote(node.stringValue(), text);
        } else if (node.isInt() || node.isLong()) {
            text.append(node.longValue());
        } else if (node.isBigDecimal()) {
            text.append(node.decimalValue().stripTrailingZeros());
        } else if (node.isIntegralNumber() || node.isBoolean() || isFinite(node)) {
            text.append(node.asString());
        } else {
            text.append(node); // this creates a generator, which is too slow for the common values
        }
        drainAbove(CHUNK_BYTES);
    }

    private List<Property> layoutOf(JsonNode object) {
        boolean fits = object.size() == layout.size();
        for (int i = 0; fits && i < layout.size(); i++) {
            fits = object.has(layout.get(i).name());
        }
        if (!fits) {
            layout = layouts.computeIfAbsent(List.copyOf(object.propertyNames()), CanonicalJson::sort);
        }
        return layout;
    }

    private void drainAbove(int length) {
        if (text.length() > length) {
            out.accept(text.toString());
            text.setLength(0);
        }
    }

    private static boolean isFinite(JsonNode node) {
        return (node.isDouble() || node.isFloat()) && Double.isFinite(node.doubleValue());
    }

    private static List<Property> sort(List<String> names) {
        return names.stream()
                .map(name -> new Property(name, quote(name, new StringBuilder()) + ":"))
                .sorted(Comparator.comparing(Property::prefix))
                .toList();
    }

    /** Includes the slash, which only some versions of Jackson escape. */
    private static boolean needsEscapes(String value) {
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (c < ' ' || c == '"' || c == '\\' || c == '/') {
                return true;
            }
        }
        return false;
    }

    private static StringBuilder quote(String value, StringBuilder target) {
        target.append('"');
        if (needsEscapes(value)) {
            JsonStringEncoder.getInstance().quoteAsString(value, target);
        } else {
            target.append(value); // the encoder appends each character separately
        }
        return target.append('"');
    }
}
