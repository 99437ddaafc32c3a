package io.distlock.txn.tcc.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.ReflectionSupport;

/** For generated classes, a repeat gives its caller what the first call gave, or the difference is reported. {@code -Dreplay.seed} selects others. */
@Tag("slow")
class ReplayPropertyTests {

    private static final long SEED = Long.getLong("replay.seed", 1);
    private static final GeneratedTypes TYPES = new GeneratedTypes(SEED, 300);

    private static URLClassLoader loader;

    @BeforeAll
    static void compile(@TempDir Path folder) throws Exception {
        loader = TYPES.compile(folder);
    }

    @AfterAll
    static void close() throws Exception {
        loader.close();
    }

    @Test
    void replayedResultIsEqualFieldByFieldOrReported() throws Exception {
        int onlyByFields = 0;
        for (GeneratedTypes.Type type : TYPES.classes()) {
            Object result = sampleOf(type);
            ReplayCodec codec = new ReplayCodec("place", result.getClass(), ArgumentRecord.LENGTH_MAX);
            List<String> changed = new ArrayList<>();
            List<String> differs = new ArrayList<>();

            String stored;
            try {
                stored = codec.encode(result, changed::add, differs::add);
            } catch (IllegalArgumentException rejected) {
                assertThat(type.isPlain())
                        .as("seed %d: %s", SEED, TYPES.sourceOf(type))
                        .isFalse();
                continue;
            }
            Object replayed = codec.decode(stored, part -> {});

            boolean isEqual = describe(result).equals(describe(replayed));
            assertThat(changed.isEmpty() && differs.isEmpty())
                    .as("no report for seed %d: %s", SEED, TYPES.sourceOf(type))
                    .isEqualTo(isEqual);
            assertThat(isEqual || !type.isPlain())
                    .as("seed %d: %s", SEED, TYPES.sourceOf(type))
                    .isTrue();
            onlyByFields += changed.isEmpty() && !isEqual ? 1 : 0;
        }
        assertThat(onlyByFields)
                .as("differences that the check of single values misses")
                .isPositive();
    }

    @Test
    void argumentIsUnchangedOrReported() throws Exception {
        RandomGenerator random = new SplittableRandom(SEED);
        int changes = 0;
        for (GeneratedTypes.Type type : TYPES.classes()) {
            Object argument = sampleOf(type);
            String before = describe(argument);
            ArgumentSnapshot snapshot = ArgumentSnapshot.of(List.of("key", argument));
            assertThat(snapshot.changedBesides(null)).isEmpty();

            change(argument, random);

            boolean hasChanged = !describe(argument).equals(before);
            assertThat(snapshot.changedBesides(null))
                    .as("seed %d: %s", SEED, TYPES.sourceOf(type))
                    .isEqualTo(hasChanged ? OptionalInt.of(1) : OptionalInt.empty());
            changes += hasChanged ? 1 : 0;
        }
        assertThat(changes).isGreaterThan(TYPES.classes().size() / 3);
    }

    private static Object sampleOf(GeneratedTypes.Type type) throws ReflectiveOperationException {
        return loader.loadClass("Types$" + type.name()).getMethod("sample").invoke(null);
    }

    /** Changes one random part, if it reaches one that is mutable. The check does not enter ignored fields. */
    private static void change(@Nullable Object value, RandomGenerator random) throws ReflectiveOperationException {
        if (value instanceof byte[] bytes) {
            bytes[0]++;
        } else if (value instanceof Timestamp time) {
            time.setTime(1);
        } else if (value instanceof Optional<?> optional) {
            change(optional.orElse(null), random);
        } else if (value instanceof Map<?, ?> map) {
            change(map.values(), random);
        } else if (value instanceof Collection<?> elements) {
            if (random.nextBoolean()) {
                elements.clear();
            } else {
                change(elements.iterator().next(), random);
            }
        } else if (isGenerated(value)) {
            Field[] fields = value.getClass().getDeclaredFields();
            Field field = fields[random.nextInt(fields.length)];
            field.setAccessible(true);
            if (value.getClass().isRecord() || random.nextBoolean()) {
                change(field.isAnnotationPresent(JsonIgnore.class) ? null : field.get(value), random);
            } else {
                field.set(value, Array.get(Array.newInstance(field.getType(), 1), 0));
            }
        }
    }

    /** The oracle, which shares no code with the checks. Each collection has one element at most. */
    private static String describe(@Nullable Object value) {
        if (value instanceof byte[] bytes) {
            return Arrays.toString(bytes);
        }
        if (value instanceof Optional<?> optional) {
            return "optional " + describe(optional.orElse(null));
        }
        if (value instanceof Map<?, ?> map) {
            return map.keySet() + describe(map.values());
        }
        if (value instanceof Collection<?> elements) {
            return elements.stream().map(ReplayPropertyTests::describe).toList().toString();
        }
        if (!isGenerated(value)) {
            return value == null ? "null" : value.getClass().getName() + " " + value;
        }
        StringJoiner fields = new StringJoiner(", ", "{", "}");
        for (Field field : value.getClass().getDeclaredFields()) {
            fields.add(describe(
                    ReflectionSupport.tryToReadFieldValue(field, value).getOrThrow(IllegalStateException::new)));
        }
        return fields.toString();
    }

    private static boolean isGenerated(@Nullable Object value) {
        return value != null && value.getClass().getName().startsWith("Types$");
    }
}
