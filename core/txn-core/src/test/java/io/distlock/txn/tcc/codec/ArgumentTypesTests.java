package io.distlock.txn.tcc.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.distlock.diagnostics.ActionPolicy;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.simulation.Seeds;
import io.distlock.simulation.check.FormatChecker;
import io.distlock.simulation.check.RandomText;
import io.distlock.txn.BranchId;
import io.distlock.txn.LoggedProblems;
import io.distlock.txn.TransactionId;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.sql.Timestamp;
import java.time.DayOfWeek;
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
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Collections;
import java.util.Currency;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TimeZone;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JavaType;

/** An argument comes back as it was, or is refused when it is recorded. */
class ArgumentTypesTests {

    @RegisterExtension
    final LoggedProblems logged = new LoggedProblems();

    private static final int ROUNDS = 200;

    /** Values of many types, of which all but the last line come back. */
    private static final Map<JavaType, Function<Random, Object>> SOURCES = new LinkedHashMap<>();

    static {
        source(String.class, ArgumentTypesTests::text);
        source(int.class, Random::nextInt);
        source(Long.class, Random::nextLong);
        source(Short.class, random -> (short) random.nextInt());
        source(boolean.class, Random::nextBoolean);
        source(char.class, random -> (char) random.nextInt(0xd800));
        source(double.class, random -> Double.longBitsToDouble(random.nextLong()));
        source(float.class, random -> Float.intBitsToFloat(random.nextInt()));
        source(BigDecimal.class, random -> new BigDecimal(new BigInteger(90, random), random.nextInt(60) - 30));
        source(BigInteger.class, random -> new BigInteger(100, random));
        source(UUID.class, random -> new UUID(random.nextLong(), random.nextLong()));
        source(DayOfWeek.class, random -> DayOfWeek.of(1 + random.nextInt(7)));
        source(Locale.class, random -> random.nextBoolean() ? Locale.GERMANY : Locale.FRENCH);
        source(Currency.class, random -> Currency.getInstance(random.nextBoolean() ? "EUR" : "JPY"));
        source(URI.class, random -> URI.create("https://example.org/" + random.nextInt()));
        source(Instant.class, ArgumentTypesTests::instant);
        source(Date.class, random -> Date.from(instant(random)));
        source(LocalDate.class, random -> zoned(random).toLocalDate());
        source(LocalTime.class, random -> zoned(random).toLocalTime());
        source(LocalDateTime.class, random -> zoned(random).toLocalDateTime());
        source(OffsetDateTime.class, random -> zoned(random).toOffsetDateTime());
        source(OffsetTime.class, random -> zoned(random).toOffsetDateTime().toOffsetTime());
        source(ZonedDateTime.class, ArgumentTypesTests::zoned);
        source(Duration.class, random -> Duration.ofSeconds(random.nextInt(), random.nextInt(1_000_000_000)));
        source(Period.class, random -> Period.of(random.nextInt(9), random.nextInt(99), random.nextInt(99)));
        source(Year.class, random -> Year.of(random.nextInt(9999)));
        source(YearMonth.class, random -> YearMonth.from(zoned(random)));
        source(MonthDay.class, random -> MonthDay.from(zoned(random)));
        source(Booking.class, ArgumentTypesTests::booking);
        source(new TypeReference<List<Booking>>() {}, random -> List.of(booking(random), booking(random)));
        source(
                new TypeReference<Set<String>>() {},
                random -> new LinkedHashSet<>(List.of("a" + text(random), "b" + text(random), "c")));
        source(
                new TypeReference<Map<LocalDate, OffsetDateTime>>() {},
                random -> Map.of(zoned(random).toLocalDate(), zoned(random).toOffsetDateTime()));
        source(
                new TypeReference<Map<UUID, Set<Booking>>>() {},
                random -> Map.of(
                        new UUID(1, random.nextLong()),
                        new LinkedHashSet<>(List.of(booking(random), booking(random)))));
        source(new TypeReference<Optional<ZonedDateTime>>() {}, random -> Optional.of(zoned(random)));
    }

    @Test
    void valuesOfManyTypesComeBack() {
        for (int seed = 0; seed < ROUNDS; seed++) {
            Random random = new Random(seed);
            List<JavaType> types = new ArrayList<>();
            List<Object> arguments = new ArrayList<>();
            for (Map.Entry<JavaType, Function<Random, Object>> source : SOURCES.entrySet()) {
                if (random.nextInt(4) == 0) {
                    types.add(source.getKey());
                    arguments.add(source.getValue().apply(random));
                }
            }
            ArgumentCodec codec = strictCodec(types, 100_000);

            assertThat(codec.decode(codec.encode(arguments)))
                    .as("seed %d, %s", seed, types)
                    .isEqualTo(arguments);
        }
    }

    /** What is broken may still be read, but never ends in anything else than the exception that says so. */
    @Test
    void brokenRecordIsReadOrRefused() {
        Seeds.first(300).run(simulation -> {
            Random random = new Random(simulation.seed());
            List<JavaType> types = new ArrayList<>();
            List<@Nullable Object> arguments = new ArrayList<>();
            for (Map.Entry<JavaType, Function<Random, Object>> source : SOURCES.entrySet()) {
                JavaType type = source.getKey();
                if (random.nextInt(8) == 0) {
                    boolean canBeNull = !type.isPrimitive() && type.getRawClass() != Optional.class;
                    types.add(type);
                    arguments.add(
                            canBeNull && random.nextBoolean()
                                    ? null
                                    : source.getValue().apply(random));
                }
            }
            ArgumentCodec codec = strictCodec(types, 100_000);

            new FormatChecker<>(codec::encode, codec::decode, IllegalStateException.class)
                    .withManyForms()
                    .check(new RandomText(simulation.random(), "{}[],:\""), arguments);
        });
    }

    @Test
    void numberOutOfRangeIsRefused() {
        ArgumentCodec codec = codec(BigDecimal.class);

        assertThatThrownBy(() -> codec.decode("{\"version\":1,\"arguments\":[1.5E+352004044497952207398074]}"))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("exceeds limits");
    }

    @Test
    void textThatWasCutWithinAnEmojiComesBackFromADatabase() {
        String cut = "party \ud83c";
        ArgumentCodec codec = codec(String.class);

        String text = codec.encode(List.of(cut));

        assertThat(StandardCharsets.UTF_8.newEncoder().canEncode(text)).isTrue();
        assertThat(codec.decode(text)).containsExactly(cut);
        assertThat(codec.decode(codec.encode(List.of("\udf89 \ud83c\udf89")))).containsExactly("\udf89 \ud83c\udf89");
    }

    @Test
    void whatIsNestedDeeperThanItCanBeReadIsRefused() {
        Nested nested = new Nested(null);
        for (int i = 0; i < 100; i++) {
            nested = new Nested(nested);
        }
        ArgumentCodec codec = strictCodec(List.of(ArgumentCodec.types().constructType(Nested.class)), 1 << 20);
        Nested deep = nested;

        assertThat(codec.decode(codec.encode(List.of(deep)))).containsExactly(deep);

        for (int i = 0; i < 10_000; i++) {
            nested = new Nested(nested);
        }
        Nested deeper = nested;
        assertThatThrownBy(() -> codec.encode(List.of(deeper))).isInstanceOf(IllegalArgumentException.class);
        String text = "{\"version\":1,\"arguments\":[" + "{\"inner\":".repeat(50_000);
        assertThatThrownBy(() -> codec.decode(text)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void timesKeepTheirOffset() {
        OffsetDateTime night = OffsetDateTime.parse("2026-07-02T00:30+02:00");

        ArgumentCodec codec = codec(OffsetDateTime.class);

        assertThat(codec.decode(codec.encode(List.of(night)))).containsExactly(night);
        assertThat(codec.decode("{\"version\":1,\"arguments\":[\"2026-07-02T00:30:00+02:00\"]}"))
                .containsExactly(night);
    }

    @Test
    void lostFieldWarnsOnceOrIsRejected() {
        Answered answered = new Answered();
        answered.id = 7;
        Asked asked = new Asked();
        asked.id = 7;
        Ignored ignored = new Ignored();
        ignored.id = 7;
        Hidden hidden = new Hidden();
        hidden.id = 7;
        GiftBox gift = new GiftBox();
        gift.id = 7;

        refuse(answered, "1.id");
        refuse(asked, "1.id");
        refuse(ignored, "1.id");
        refuse(hidden, "1.id");
        refuse(gift, "1.id");
    }

    @Test
    void changedValueWarnsOnceOrIsRejected() {
        Timestamp precise = Timestamp.valueOf("2026-07-02 00:30:00.123456");
        Calendar elsewhere = Calendar.getInstance(TimeZone.getTimeZone("Asia/Tokyo"));

        refuse(precise, "1");
        refuse(elsewhere, "1");
    }

    @Test
    void whatIsLeftOutAsAWholeOrComputedMayBe() {
        Child child = new Child("a");
        child.parent = new Child("b");

        List<@Nullable Object> read =
                codec(Child.class).decode(codec(Child.class).encode(List.of(child)));

        assertThat(read).singleElement().extracting("name").isEqualTo("a");
    }

    @Test
    void untypedValuesKeepTheirJdkTypes() {
        ArgumentCodec codec = strictCodec(List.of(ArgumentCodec.types().constructType(Untyped.class)), 100_000);
        Seeds.first(200).run(simulation -> {
            Random random = new Random(simulation.seed());
            List<Number> numbers = List.of(
                    5L,
                    (short) 5,
                    (byte) 5,
                    0.1f,
                    -0.0,
                    Double.NaN,
                    BigInteger.ONE,
                    new BigDecimal("1.123456789012345678"));
            List<@Nullable Object> arguments = List.of(new Untyped(
                    Map.of(text(random), untyped(random, 3)),
                    List.of(untyped(random, 2), untyped(random, 2)),
                    untyped(random, 3),
                    numbers.get(random.nextInt(numbers.size()))));

            assertThat(codec.decode(codec.encode(arguments))).isEqualTo(arguments);
            new FormatChecker<>(codec::encode, codec::decode, IllegalStateException.class)
                    .withManyForms()
                    .check(new RandomText(simulation.random(), "{}[],:\""), arguments);
        });
    }

    @Test
    void hintsFollowTheArgumentsAndNameNoClass() {
        String text = codec(Holder.class).encode(List.of(new Holder(5L)));

        assertThat(text)
                .isEqualTo("{\"version\":1,\"arguments\":[{\"value\":5}],\"types\":{\"/arguments/0/value\":\"Long\"}}");
        assertThat(codec(Holder.class).decode(text.replace("Long", "java.lang.StringBuilder")))
                .containsExactly(new Holder(5));
        assertThat(codec(long.class).encode(List.of(5L))).doesNotContain("types");
    }

    @Test
    void hintsAndZoneIdsDoNotCountTowardsTheLimit() {
        Holder times =
                new Holder(Collections.nCopies(30, ZonedDateTime.parse("2026-07-02T00:30+02:00[Europe/Berlin]")));

        assertThat(codec(Holder.class).decode(codec(Holder.class).encode(List.of(times))))
                .containsExactly(times);
    }

    @Test
    void untypedValueOutsideTheAllowListIsNamed() {
        refuse(new Holder(Map.of("state", Thread.State.NEW)), "1.value.state");
        refuse(new Holder(new Nested(null)), "1.value");
        refuse(new Holder(new int[] {1}), "1.value");
        refuse(new Holder(Map.of(1L, "a")), "1.value (a key)");
    }

    @Test
    void removedFieldIsNamedUnlessItHasAnAliasOrIsComputed() {
        BranchId branch = new BranchId(new TransactionId("0".repeat(16), "0".repeat(16), 1), "1", "p");
        String text = codec(Holder.class).encode(List.of(new Holder("apple")));

        lenientCodec(Renamed.class).decodeFor(branch, text);
        lenientCodec(Child.class).decodeFor(branch, codec(Child.class).encode(List.of(new Child("a"))));
        assertThat(logged.all()).isEmpty();

        lenientCodec(Nested.class).decodeFor(branch, text);
        assertThat(logged.of(TccProblem.FIELD_REMOVED))
                .singleElement()
                .asString()
                .contains(branch.toString(), "[1.value]");
    }

    private static Object untyped(Random random, int depth) {
        List<Function<Random, Object>> scalars = SOURCES.entrySet().stream()
                .filter(source -> !source.getKey().isContainerType()
                        && !source.getKey().isReferenceType()
                        && !source.getKey().isEnumType()
                        && !source.getKey().isRecordType())
                .map(Map.Entry::getValue)
                .toList();
        return switch (depth == 0 ? 3 : random.nextInt(5)) {
            case 0 -> List.of(untyped(random, depth - 1), untyped(random, depth - 1));
            case 1 -> Map.of("a/~" + text(random), untyped(random, depth - 1), "", untyped(random, depth - 1));
            case 2 -> new LinkedHashSet<>(List.of(untyped(random, depth - 1), untyped(random, depth - 1)));
            default -> scalars.get(random.nextInt(scalars.size())).apply(random);
        };
    }

    private static ArgumentCodec lenientCodec(Class<?> type) {
        return new ArgumentCodec(
                "p",
                List.of(ArgumentCodec.types().constructType(type)),
                1000,
                new ArgumentWarnings(
                        "p",
                        new Problems(
                                () -> new ActionPolicy(Map.of(), false),
                                (message, remedy) -> new IllegalArgumentException(message),
                                System::nanoTime)));
    }

    private void refuse(Object argument, String where) {
        Class<?> declared = argument instanceof GiftBox ? Box.class : argument.getClass();
        int before = logged.all().size();
        ArgumentCodec lenient = lenientCodec(declared);
        lenient.encode(List.of(argument));
        lenient.encode(List.of(argument));
        assertThat(logged.of(TccProblem.ARGUMENT_CHANGED))
                .hasSize(before + 1)
                .last()
                .asString()
                .contains("argument " + where + " ");
        assertThatThrownBy(() -> codec(declared).encode(List.of(argument)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("argument " + where + " ");
    }

    private static ArgumentCodec strictCodec(List<JavaType> types, int lengthMax) {
        return new ArgumentCodec("p", types, lengthMax, new ArgumentWarnings("p", Problems.withDefaults()));
    }

    private static ArgumentCodec codec(Class<?> type) {
        return strictCodec(List.of(ArgumentCodec.types().constructType(type)), 1000);
    }

    private static void source(Class<?> type, Function<Random, Object> source) {
        SOURCES.put(ArgumentCodec.types().constructType(type), source);
    }

    private static void source(TypeReference<?> type, Function<Random, Object> source) {
        SOURCES.put(ArgumentCodec.types().constructType(type), source);
    }

    private static String text(Random random) {
        return random.ints(random.nextInt(9), 0, 0xd800)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }

    private static Instant instant(Random random) {
        return Instant.ofEpochSecond(random.nextInt(), random.nextInt(1000) * (random.nextBoolean() ? 1 : 1_000_000L));
    }

    private static ZonedDateTime zoned(Random random) {
        List<ZoneId> zones =
                List.of(ZoneId.of("Europe/Berlin"), ZoneId.of("Asia/Kolkata"), ZoneOffset.UTC, ZoneOffset.ofHours(-7));
        return instant(random).atZone(zones.get(random.nextInt(zones.size())));
    }

    private static Booking booking(Random random) {
        return new Booking(
                text(random), zoned(random).toOffsetDateTime(), new BigDecimal("1.50"), random.nextInt(), List.of("x"));
    }

    record Untyped(Map<String, Object> map, List<Object> list, Object object, Number number) {}

    record Holder(Object value) {}

    record Renamed(@JsonAlias("value") String sku) {}

    record Nested(@Nullable Nested inner) {}

    record Booking(String guest, OffsetDateTime from, BigDecimal price, int number, List<String> extras) {}

    /** As interfaces of HTTP have them: told, and never taken. */
    static class Answered {

        @JsonProperty(access = JsonProperty.Access.READ_ONLY)
        public @Nullable Integer id;
    }

    static class Asked {

        @JsonProperty(access = JsonProperty.Access.WRITE_ONLY)
        public @Nullable Integer id;
    }

    static class Ignored {

        @JsonIgnore
        public @Nullable Integer id;

        public String name = "x";
    }

    static class Hidden {

        private @Nullable Integer id;
        public String name = "x";

        @Override
        public String toString() {
            return "Hidden " + id;
        }
    }

    static class Box {

        public String name = "x";
    }

    static final class GiftBox extends Box {

        public int id;
    }

    /** With a parent that JSON does not follow, and something that differs with each call. */
    static final class Child {

        private static int calls;

        public String name = "";

        @JsonIgnore
        public @Nullable Child parent;

        Child() {}

        Child(String name) {
            this.name = name;
        }

        public int getCalls() {
            return ++calls;
        }
    }
}
