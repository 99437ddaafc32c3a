package io.distlock.txn.tcc.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonFilter;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.distlock.digest.Sha256;
import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.annotation.JsonSerialize;

class DigestTests {

    record Line(String item, Set<Integer> options) {}

    record Extended(Set<Integer> options, String item, @Nullable String note) {}

    record WithDefaults(
            String item,
            Set<Integer> options,
            boolean isGift,
            long discount,
            List<String> notes,
            Set<String> tags,
            String note) {}

    record Limit(@Nullable Integer amount) {}

    sealed interface Booking {}

    record Deposit(int amount) implements Booking {}

    record Envelope(List<Booking> commands, boolean isUrgent) {}

    @Test
    void onlyFieldsWithDefaultValuesAreLeftOutOfTheStableDigest() {
        String line = Digest.of("line", new Line("tea", Set.of(1)));

        assertThat(Digest.withoutDefaults(
                        "line", new WithDefaults("tea", Set.of(1), false, 0, List.of(), Set.of(), "")))
                .isEqualTo(line);
        assertThat(Digest.withoutDefaults("line", new WithDefaults("tea", Set.of(1), true, 0, List.of(), Set.of(), "")))
                .isNotEqualTo(line);
        assertThat(Digest.withoutDefaults("limit", new Limit(0)))
                .isNotEqualTo(Digest.withoutDefaults("limit", new Limit(null)));
    }

    /** Request records store it. */
    @Test
    void stableDigestKeepsItsFormat() {
        assertThat(Digest.withoutDefaults("envelope", new Envelope(List.of(new Deposit(5)), false)))
                .isEqualTo(Digest.of("text", Map.of("commands", List.of(List.of("Deposit", Map.of("amount", 5))))));
    }

    /** Request records store the hash of exactly this text. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 12_287, 12_288, 12_289, 100_000})
    void digestIsTheHashOfTheCanonicalText(int size) throws Exception {
        byte[] file = new byte[size];
        new Random(size).nextBytes(file);
        Map<String, Object> value = Map.of(
                "a",
                file,
                "a b",
                List.of(new BigDecimal("1.50"), List.of(), Map.of()),
                "a\"",
                "\ud83d\ude00\ud83d",
                "set",
                Set.of(Map.of("b", new byte[] {1}, "a", true)));
        String text =
                """
                {"a b":[1.5,[],{}],"a":"%s","a\\"":"\ud83d\ude00\\ud83d","set":"{\\"a\\":true,\\"b\\":\\"AQ==\\"}"}"""
                        .formatted(Base64.getEncoder().encodeToString(file));

        assertThat(Digest.of("value", value))
                .isEqualTo(HexFormat.of()
                        .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8))));
    }

    record WriteOnly(@JsonProperty(access = JsonProperty.Access.WRITE_ONLY) String card) {}

    record Masked(@JsonSerialize(using = Mask.class) String card) {}

    @JsonFilter("ofTheApplication")
    record Formatted(@JsonFormat(pattern = "yyyy-MM-dd") Instant time) {}

    static final class Mask extends ValueSerializer<String> {

        @Override
        public void serialize(String value, JsonGenerator json, SerializationContext context) {
            json.writeString("****");
        }
    }

    enum Account {
        CHECKING,
        SAVINGS;

        @Override
        public String toString() {
            return "a translated label";
        }
    }

    @SuppressWarnings("UnusedVariable") // read by reflection
    static final class Command {

        private final int amount;
        private @Nullable Command parent;

        Command(int amount) {
            this.amount = amount;
        }

        public UUID getTraceId() {
            return UUID.randomUUID();
        }
    }

    @Test
    void scaleOfADecimalDoesNotCount() {
        assertThat(Digest.of("amount", List.of(new BigDecimal("10.50"))))
                .isEqualTo(Digest.of("amount", List.of(new BigDecimal("10.5"))))
                .isNotEqualTo(Digest.of("amount", List.of(new BigDecimal("105"))));
    }

    @Test
    void orderOfSetsAndMapsDoesNotCount() {
        List<Integer> numbers = new ArrayList<>(IntStream.range(0, 10).boxed().toList());
        Random random = new Random(1);

        Stream<String> digests = IntStream.range(0, 50).mapToObj(round -> {
            Collections.shuffle(numbers, random);
            Map<Integer, Line> lines = new LinkedHashMap<>();
            numbers.forEach(number -> lines.put(number, new Line("tea", new LinkedHashSet<>(numbers))));
            return digest(List.of(lines, new LinkedHashSet<>(lines.values())));
        });

        assertThat(digests.distinct()).hasSize(1);
    }

    @Test
    void differentDataHasDifferentDigests() {
        Stream<Object> values = Stream.of(
                List.of(1, 2),
                List.of(2, 1),
                List.of("a,b"),
                List.of("a", "b"),
                Set.of("a", "c"),
                Set.of("a\",\"c"),
                "\uD83C",
                "?",
                new byte[] {1},
                new byte[] {2},
                new BigDecimal("0.10000000000000000001"),
                new BigDecimal("0.10000000000000000002"),
                Instant.ofEpochSecond(0, 1),
                Instant.ofEpochSecond(0, 2),
                Collections.singletonMap("phone", null),
                Collections.singletonMap("email", null),
                Optional.of(1),
                Optional.of(2),
                new Line("tea", Set.of()),
                new Line("jam", Set.of()),
                new Command(1),
                new Command(2));

        assertThat(values.map(DigestTests::digest)).doesNotHaveDuplicates();
    }

    @Test
    void writeOnlyFieldCounts() {
        assertThat(digest(new WriteOnly("1"))).isNotEqualTo(digest(new WriteOnly("2")));
    }

    @Test
    void maskedFieldCounts() {
        assertThat(digest(new Masked("1"))).isNotEqualTo(digest(new Masked("2")));
    }

    @Test
    void formatsAndFiltersDoNotApply() {
        assertThat(digest(new Formatted(Instant.ofEpochSecond(1))))
                .isNotEqualTo(digest(new Formatted(Instant.ofEpochSecond(2))));
    }

    @Test
    void enumCountsByItsName() {
        assertThat(digest(Account.CHECKING)).isEqualTo(digest("CHECKING"));
        assertThat(digest(Map.of(Account.SAVINGS, 1))).isEqualTo(digest(Map.of("SAVINGS", 1)));
    }

    @Test
    void gettersAndNewNullFieldsDoNotCount() {
        assertThat(digest(new Command(1))).isEqualTo(digest(new Command(1)));
        assertThat(digest(new Line("tea", Set.of(1)))).isEqualTo(digest(new Extended(Set.of(1), "tea", null)));
    }

    @Test
    void cycleIsRejected() {
        Command first = new Command(1);
        first.parent = new Command(2);
        first.parent.parent = first;

        assertThatIllegalArgumentException().isThrownBy(() -> digest(first)).withMessageContaining("cycles");
    }

    /** An uninitialized class fails for good if its initializer first runs on a full stack. Each loader has its own Jackson. */
    @Test
    void firstCycleLeavesJacksonUsable() throws Exception {
        Command cyclic = new Command(1);
        cyclic.parent = new Command(2);
        cyclic.parent.parent = cyclic;
        URL[] jars = Stream.of(
                        Digest.class,
                        Sha256.class,
                        ValueSerializer.class,
                        JsonGenerator.class,
                        JsonFormat.class,
                        Logger.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .toArray(URL[]::new);

        try (URLClassLoader loader = new URLClassLoader(jars, ClassLoader.getPlatformClassLoader())) {
            for (Class<?> type : List.of(
                    TokenStreamLocation.class,
                    JacksonException.class,
                    JacksonException.Reference.class,
                    DatabindException.class)) {
                assertThat(loader.loadClass(type.getName()).getDeclaredMethods()) // links without initializing
                        .isNotEmpty();
            }
            Method of = loader.loadClass(Digest.class.getName()).getMethod("of", String.class, Object.class);
            assertThat(of.invoke(null, "The value", new Command(1))).isEqualTo(digest(new Command(1)));

            assertThatThrownBy(() -> of.invoke(null, "The value", cyclic))
                    .cause()
                    .isInstanceOf(IllegalArgumentException.class);
            assertThat(Class.forName(TokenStreamLocation.class.getName(), true, loader))
                    .isNotNull();
        }
    }

    private static String digest(Object value) {
        return Digest.of("The value", value);
    }
}
