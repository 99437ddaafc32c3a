package io.distlock.txn.tcc.codec;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class CanonicalJsonTests {

    private static final JsonMapper MAPPER = new JsonMapper();

    private static final String CHARACTERS = "ab !\"/\\:\0\b\t\n\u001f\u007f\u00e9\u2028\u4e2d\ud83d\ude00";

    private static final List<Double> UNUSUAL_NUMBERS = List.of(
            Double.NaN, Double.NEGATIVE_INFINITY, -0.0, 1e7, 1e-3, 2e-3, Double.parseDouble("2e23"), Double.MIN_VALUE);

    /** Stored digests are those of the text that Jackson's generator writes for each name and value. */
    @Test
    void textEqualsThatOfJacksonsGenerator() {
        for (int seed = 0; seed < 3_000; seed++) {
            JsonNode node = MAPPER.valueToTree(valueOf(new Random(seed), 3));
            StringBuilder text = new StringBuilder();

            CanonicalJson.write(node, text::append);

            assertThat(text).as("seed %d", seed).hasToString(generated(node));
        }
    }

    private static String generated(JsonNode node) {
        if (node.isObject()) {
            return node.propertyStream()
                    .map(property ->
                            MAPPER.writeValueAsString(property.getKey()) + ":" + generated(property.getValue()))
                    .sorted()
                    .collect(Collectors.joining(",", "{", "}"));
        }
        return node.isArray()
                ? node.valueStream().map(CanonicalJsonTests::generated).collect(Collectors.joining(",", "[", "]"))
                : node.toString();
    }

    private static @Nullable Object valueOf(Random random, int depth) {
        random.nextLong(); // the first values of adjacent seeds are similar
        return switch (depth == 0 ? random.nextInt(9) : 6 + random.nextInt(6)) {
            case 0 -> null;
            case 1 -> random.nextBoolean();
            case 2 -> random.nextLong() >> random.nextInt(64);
            case 3 -> new BigInteger(100, random);
            case 4 -> Float.intBitsToFloat(random.nextInt());
            case 5 -> UNUSUAL_NUMBERS.get(random.nextInt(UNUSUAL_NUMBERS.size()));
            case 6 -> Double.longBitsToDouble(random.nextLong());
            case 7 -> (short) random.nextInt();
            case 8 -> textOf(random);
            case 9 -> {
                List<@Nullable Object> list = new ArrayList<>();
                random.ints(random.nextInt(6)).forEach(any -> list.add(valueOf(random, depth - 1)));
                yield list;
            }
            default -> {
                Map<String, @Nullable Object> map = new LinkedHashMap<>();
                random.ints(random.nextInt(6)).forEach(any -> map.put(textOf(random), valueOf(random, depth - 1)));
                yield map;
            }
        };
    }

    private static String textOf(Random random) {
        StringBuilder text = new StringBuilder();
        random.ints(random.nextInt(4), 0, CHARACTERS.length()).forEach(at -> text.append(CHARACTERS.charAt(at)));
        return text.toString();
    }
}
