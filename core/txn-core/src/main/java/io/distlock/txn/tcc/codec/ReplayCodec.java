package io.distlock.txn.tcc.codec;

import io.distlock.diagnostics.Problems;
import java.lang.reflect.Type;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.exc.MismatchedInputException;

/**
 * Stores the result of an idempotent method in the format of {@link ArgumentCodec}, as ASCII. Its messages quote no values, so its exceptions
 * have no cause. Thread-safe.
 */
public final class ReplayCodec {

    private static final Logger log = LoggerFactory.getLogger(ReplayCodec.class);

    private final String name;
    private final JavaType type;
    private final int lengthMax;
    private final ArgumentCodec codec;

    /** Creates the codec of an operation. The type of a method without a result is {@link Void}. */
    public ReplayCodec(String name, Type type, int lengthMax) {
        this.name = name;
        this.type = ArgumentCodec.types().constructType(type);
        this.lengthMax = lengthMax;
        this.codec = new ArgumentCodec(
                name, List.of(this.type), lengthMax, new ArgumentWarnings(name, Problems.withDefaults()));
    }

    /** Returns why values of the type can never be restored, if that is known. */
    public Optional<String> objection() {
        return Optional.ofNullable(ArgumentCodec.objectionTo(type));
    }

    /**
     * Writes a result.
     *
     * @param changed receives a description of each single value that would not be restored
     * @param differs receives one of each other part in which a replay would differ, such as a collection that is not written
     * @throws IllegalArgumentException if the result is too long, or cannot be written or read
     */
    public String encode(@Nullable Object result, Consumer<String> changed, Consumer<String> differs) {
        ArgumentCodec.Encoded encoded;
        try {
            encoded = codec.encodeAndCompare(Collections.singletonList(result));
        } catch (ArgumentCodec.TooLongException e) {
            throw new IllegalArgumentException(
                    "The result of '%s' exceeds %d characters of JSON. Return an ID instead, or raise distlock.txn.tcc.arguments-length-max"
                            .formatted(name, lengthMax));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "The result of '%s' cannot be stored as JSON and restored (%s). Return a record or another plain data class. The application's Jackson modules do not apply, so name a custom serializer and deserializer in annotations"
                            .formatted(name, reason(e)));
        }
        List<String> reported = encoded.changes().stream().map(this::describe).toList();
        reported.forEach(changed);
        differences(result, encoded).stream()
                .map(this::describe)
                .filter(part -> !reported.contains(part))
                .forEach(differs);
        return toAscii(encoded.text());
    }

    private List<String> differences(@Nullable Object result, ArgumentCodec.Encoded encoded) {
        try {
            return FieldComparison.differences(result, encoded.restored().get(0));
        } catch (RuntimeException | LinkageError e) {
            log.debug(
                    "The result of '{}' cannot be compared with its copy: {}",
                    name,
                    e.getClass().getName());
            return List.of();
        }
    }

    /**
     * Reads a result. A primitive field that the class has gained is zero, unless the class has also lost one, as after a renaming.
     *
     * @param removed receives a description of each stored part that the class no longer has
     */
    public @Nullable Object decode(String text, Consumer<String> removed) {
        try {
            return read(text, removed);
        } catch (IllegalStateException | IllegalArgumentException e) {
            throw new IllegalStateException(
                    "An earlier call of '%s' with this key has committed, but its result cannot be read as %s (%s)"
                            .formatted(name, type.toCanonical(), reason(e)));
        }
    }

    private @Nullable Object read(String text, Consumer<String> removed) {
        List<@Nullable Object> values;
        try {
            values = codec.decode(text);
        } catch (IllegalStateException e) {
            ArgumentCodec lenient = codec.withDefaultsForPrimitives();
            values = lenient.decode(text);
            if (!lenient.removedFields(text, values).isEmpty()) {
                throw e;
            }
            return values.get(0);
        }
        codec.removedFields(text, values).forEach(path -> removed.accept(describe(path)));
        return values.get(0);
    }

    /** Names only the outermost field, because the rest of a path can contain the keys of a map. */
    private String describe(String path) {
        if (type.isMapLikeType()) {
            return "the class of a value in the returned map";
        }
        String[] steps = path.split("[. (]", -1);
        return steps.length > 1 && steps[0].equals("1") && !type.isContainerType() && !type.isReferenceType()
                ? "field '%s'".formatted(steps[1])
                : "a value";
    }

    private static String reason(Throwable failure) {
        if (failure instanceof InvalidDefinitionException definition) {
            // The message can quote the value.
            JavaType unusable = definition.getType();
            return unusable == null
                    ? "a class is not usable with Jackson"
                    : "Jackson cannot write or create " + unusable.toCanonical();
        }
        if (failure instanceof MismatchedInputException mismatch && mismatch.getTargetType() != null) {
            return "Jackson cannot read what it wrote for "
                    + mismatch.getTargetType().getName();
        }
        return failure.getCause() == null ? failure.getClass().getSimpleName() : reason(failure.getCause());
    }

    /** The character set of a MySQL connection could otherwise change the text. */
    private static String toAscii(String json) {
        StringBuilder ascii = new StringBuilder(json.length());
        for (int i = 0; i < json.length(); i++) {
            char c = json.charAt(i);
            if (c < 0x80) {
                ascii.append(c);
            } else {
                ascii.append("\\u").append(HexFormat.of().toHexDigits(c));
            }
        }
        return ascii.toString();
    }
}
