package io.distlock.txn.tcc.codec;

import io.distlock.diagnostics.Printable;
import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.txn.BranchId;
import java.io.Writer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.BasicPolymorphicTypeValidator;
import tools.jackson.databind.type.TypeFactory;

/**
 * Arguments of a try as JSON: {@code {"version":1,"arguments":[...]}}. Which class is made of which value is in the signature of the
 * method and never in the data: names of classes in it are refused or ignored, whatever the annotations of a type ask for. Where the
 * signature leaves the class open, a trailing field holds {@link TypeHints}; earlier versions stop reading before it. Thread-safe.
 */
public final class ArgumentCodec {

    private static final Logger log = LoggerFactory.getLogger(ArgumentCodec.class);

    private static final int VERSION = 1;
    private static final int REASON_LENGTH_MAX = 150;

    private static final JsonMapper JSON = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            // the arguments are read one by one
            .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            // a time means another day with another offset
            .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE, DateTimeFeature.NORMALIZE_DESERIALIZED_ZONE_ID)
            .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
            .annotationIntrospector(new EntityVersions())
            .addModule(KotlinClasses.module())
            // allows no class by its name
            .polymorphicTypeValidator(BasicPolymorphicTypeValidator.builder().build())
            .build();

    private static final JsonMapper HINTED =
            JSON.rebuild().addModule(TypeHints.module()).build();

    /** The record, the values that it restores, and the paths of those that have changed. */
    record Encoded(String text, List<@Nullable Object> restored, List<String> changes) {}

    /** The record exceeds the limit. */
    static final class TooLongException extends IllegalArgumentException {

        private static final long serialVersionUID = 1L;

        TooLongException(String message) {
            super(message);
        }
    }

    private final String participant;
    private final List<JavaType> types;
    private final int lengthMax;
    private final ArgumentWarnings warnings;
    private final boolean requiresPrimitives;

    public ArgumentCodec(String participant, List<JavaType> types, int lengthMax, ArgumentWarnings warnings) {
        this(participant, types, lengthMax, warnings, true);
    }

    private ArgumentCodec(
            String participant,
            List<JavaType> types,
            int lengthMax,
            ArgumentWarnings warnings,
            boolean requiresPrimitives) {
        this.requiresPrimitives = requiresPrimitives;
        this.warnings = warnings;
        this.participant = participant;
        this.types = List.copyOf(types);
        this.lengthMax = lengthMax;
    }

    /** Returns a codec that reads a missing primitive as zero. */
    ArgumentCodec withDefaultsForPrimitives() {
        return new ArgumentCodec(participant, types, lengthMax, warnings, false);
    }

    public static TypeFactory types() {
        return JSON.getTypeFactory();
    }

    /** Why values of the type cannot be made from JSON; null if nothing speaks against it, which is no promise. */
    public static @Nullable String objectionTo(JavaType type) {
        if (type.getRawClass() == Object.class) {
            return "Object does not identify the class to restore";
        }
        List<JavaType> parts = new ArrayList<>(type.getBindings().getTypeParameters());
        if (type.isArrayType()) {
            parts.add(type.getContentType());
        }
        for (JavaType part : parts) {
            // Type hints cover the values of a map or collection.
            boolean hinted = part.isJavaLangObject() && type.isContainerType() && part.equals(type.getContentType());
            String objection = hinted ? null : objectionTo(part);
            if (objection != null) {
                return objection;
            }
        }
        try {
            JSON.readerFor(type).readValue("{}");
        } catch (InvalidDefinitionException e) {
            return e.getOriginalMessage();
        } catch (JacksonException e) {
            return null; // it wants something else than an empty object
        }
        return null;
    }

    /**
     * Makes the record and reads it once, so that what cannot be read later fails now, and what would change is reported.
     *
     * @throws IllegalArgumentException if it cannot be made or read, is too long, or would be restored with other values
     */
    public String encode(List<? extends @Nullable Object> arguments) {
        return encodeAndReport(arguments).text();
    }

    Encoded encodeAndReport(List<? extends @Nullable Object> arguments) {
        Encoded encoded = encodeAndCompare(arguments);
        encoded.changes().forEach(warnings::changed);
        return encoded;
    }

    /** Returns the data of a value as a text that does not depend on the order of its collections. */
    static String unordered(Object value) {
        JsonNode node = value instanceof JsonNode tree ? tree : JSON.valueToTree(value);
        if (!node.isContainer()) {
            return node.toString();
        }
        Stream<String> parts = node.isArray()
                ? node.valueStream().map(ArgumentCodec::unordered)
                : node.propertyStream().map(field -> field.getKey() + ":" + unordered(field.getValue()));
        return parts.sorted().toList().toString();
    }

    Encoded encodeAndCompare(List<? extends @Nullable Object> arguments) {
        String text = writeWithinLimit(arguments);
        List<@Nullable Object> read;
        try {
            read = read(text, JSON.reader());
        } catch (IllegalStateException e) {
            throw new IllegalArgumentException(
                    "Arguments of '%s' could not be given to confirm and cancel: %s"
                            .formatted(participant, e.getMessage()),
                    e);
        }
        String stored = text;
        try {
            TypeHints hints = new TypeHints(Map.of());
            write(arguments, HINTED.writer().withAttribute(TypeHints.class, hints), Writer.nullWriter());
            List<@Nullable Object> exact = hints.isEmpty() ? read : read(text, hinted(hints));
            Optional<String> extended = hints.used().isEmpty()
                    ? Optional.empty()
                    : ArgumentRecord.append(text, TypeHints.FIELD, hints.used());
            if (extended.isPresent()) {
                stored = extended.get();
                read = exact;
            }
        } catch (RuntimeException e) {
            log.debug("Arguments of '{}' are recorded without type hints; changed values are reported", participant, e);
        }
        return new Encoded(stored, read, changes(text, read, arguments));
    }

    /** As {@link #decode(String)}, and warns of recorded fields that the classes no longer have. */
    public List<@Nullable Object> decodeFor(BranchId branch, String text) {
        List<@Nullable Object> arguments = decode(text);
        try {
            List<String> removed = removedFields(text, arguments);
            if (!removed.isEmpty()) {
                warnings.removed(branch, removed);
            }
        } catch (RuntimeException e) {
            log.warn(
                    "Arguments of branch {} may be incomplete, because they cannot be compared with their record: {}",
                    branch,
                    reason(e));
        }
        return arguments;
    }

    /** Returns the paths of recorded fields that the decoded arguments do not have. */
    List<String> removedFields(String text, List<@Nullable Object> arguments) {
        String rewritten = write(arguments);
        return text.regionMatches(0, rewritten, 0, rewritten.length() - 1)
                ? List.of()
                : RemovedFields.find(JSON.readTree(text), record -> JSON.readTree(write(decode(record.toString()))));
    }

    private List<String> changes(String text, List<@Nullable Object> read, List<? extends @Nullable Object> arguments) {
        List<String> lost = LostValues.find(arguments, read);
        try {
            return lost.isEmpty() ? lostFrom(text, read, arguments).stream().toList() : lost;
        } catch (IllegalArgumentException e) {
            return List.of("data that a getter needs (" + reason(e) + ")");
        }
    }

    /** What the text has, and that of the arguments that were read from it has not. */
    private Optional<String> lostFrom(
            String text, List<@Nullable Object> read, List<? extends @Nullable Object> arguments) {
        String rewritten = write(read);
        if (rewritten.equals(text)) {
            return Optional.empty();
        }
        JsonNode tree = JSON.readTree(text);
        return JsonDifference.between(tree, JSON.readTree(rewritten))
                // something like an age is another with each call, and nobody needs it back
                .filter(lost -> JsonDifference.between(tree, JSON.readTree(write(arguments)))
                        .filter(lost::equals)
                        .isEmpty())
                .map(lost -> lost.substring(".arguments.".length()));
    }

    /** Zone ids, escaped surrogates and type hints do not count towards the limit: the first release did not write them. */
    private String writeWithinLimit(List<? extends @Nullable Object> arguments) {
        String text = write(arguments);
        if (text.length() > ArgumentRecord.LENGTH_MAX
                || (text.length() > lengthMax
                        && write(arguments, JSON.writer().without(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID))
                                        .length()
                                > lengthMax)) {
            throw tooLong();
        }
        return text;
    }

    private String write(List<? extends @Nullable Object> arguments) {
        return escapeHalves(write(arguments, JSON.writer()));
    }

    private String write(List<? extends @Nullable Object> arguments, ObjectWriter writer) {
        LimitedText text = new LimitedText(ArgumentRecord.LENGTH_MAX);
        try {
            write(arguments, writer, text);
        } catch (JacksonException e) {
            if (!text.isFull()) {
                throw new IllegalArgumentException(
                        "Arguments of '%s' cannot be recorded: %s".formatted(participant, reason(e)), e);
            }
        }
        if (text.isFull()) {
            throw tooLong();
        }
        return text.toString();
    }

    private void write(List<? extends @Nullable Object> arguments, ObjectWriter writer, Writer target) {
        try (JsonGenerator json = writer.createGenerator(target)) {
            json.writeStartObject();
            json.writeNumberProperty("version", VERSION);
            json.writeArrayPropertyStart("arguments");
            for (int i = 0; i < types.size(); i++) {
                writer.forType(types.get(i)).writeValue(json, arguments.get(i));
            }
            json.writeEndArray();
            json.writeEndObject();
        }
    }

    private IllegalArgumentException tooLong() {
        return TccProblem.ARGUMENTS_TOO_LARGE.rejection(TooLongException::new, participant, lengthMax);
    }

    /** Text that was cut within an emoji ends with half of it, which is no Unicode: a database would keep a question mark instead. */
    static String escapeHalves(String text) {
        StringBuilder escaped = new StringBuilder();
        int kept = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (Character.isHighSurrogate(c) && Character.isSupplementaryCodePoint(text.codePointAt(i))) {
                i++;
            } else if (Character.isSurrogate(c)) {
                escaped.append(text, kept, i)
                        .append("\\u")
                        .append(HexFormat.of().toHexDigits(c));
                kept = i + 1;
            }
        }
        return kept == 0 ? text : escaped.append(text, kept, text.length()).toString();
    }

    /**
     * Inverse of {@link #encode}.
     *
     * @throws IllegalStateException if this is no record, one of a newer version, or one of other parameters
     */
    List<@Nullable Object> decode(String text) {
        Map<String, String> hints = new HashMap<>();
        if (text.contains('"' + TypeHints.FIELD + '"')) {
            try (JsonParser json = JSON.createParser(text)) {
                json.nextToken();
                for (String field = json.nextName(); field != null; field = json.nextName()) {
                    if (json.nextToken() == JsonToken.START_OBJECT && field.equals(TypeHints.FIELD)) {
                        for (String pointer = json.nextName(); pointer != null; pointer = json.nextName()) {
                            require(json.nextToken() == JsonToken.VALUE_STRING);
                            hints.put(pointer, json.getString());
                        }
                    }
                    json.skipChildren();
                }
            } catch (JacksonException e) {
                throw unreadable(e);
            }
        }
        ObjectReader reader = hints.isEmpty() ? JSON.reader() : hinted(new TypeHints(hints));
        return read(
                text, requiresPrimitives ? reader : reader.without(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES));
    }

    private static ObjectReader hinted(TypeHints hints) {
        return HINTED.reader().withAttribute(TypeHints.class, hints);
    }

    private List<@Nullable Object> read(String text, ObjectReader reader) {
        try (JsonParser json = reader.createParser(text)) {
            require(json.nextToken() == JsonToken.START_OBJECT && "version".equals(json.nextName()));
            require(json.nextToken() == JsonToken.VALUE_NUMBER_INT);
            if (json.getIntValue() != VERSION) {
                throw new IllegalStateException(
                        "Recorded arguments of '%s' have version %d, this process reads %d: finish the upgrade of all instances"
                                .formatted(participant, json.getIntValue(), VERSION));
            }
            require("arguments".equals(json.nextName()) && json.nextToken() == JsonToken.START_ARRAY);
            return readArguments(json, reader);
        } catch (JacksonException
                | IllegalArgumentException
                | ArithmeticException e) { // the last two from numbers out of range
            throw unreadable(e);
        }
    }

    private IllegalStateException unreadable(RuntimeException e) {
        return new IllegalStateException(
                "Recorded arguments of '%s' cannot be read: %s".formatted(participant, reason(e)), e);
    }

    /** Jackson repeats values, however long they are. */
    private static String reason(RuntimeException failure) {
        String message = failure instanceof JacksonException json ? json.getOriginalMessage() : failure.toString();
        return Printable.of(message, REASON_LENGTH_MAX);
    }

    private List<@Nullable Object> readArguments(JsonParser json, ObjectReader reader) {
        List<@Nullable Object> arguments = new ArrayList<>();
        for (JavaType type : types) {
            require(json.nextToken() != JsonToken.END_ARRAY);
            arguments.add(reader.forType(type).readValue(json));
        }
        require(json.nextToken() == JsonToken.END_ARRAY);
        return arguments;
    }

    private void require(boolean expected) {
        if (!expected) {
            throw new IllegalStateException("Recorded arguments of '%s' are not those of %d parameters of types %s"
                    .formatted(participant, types.size(), types));
        }
    }
}
