package io.distlock.txn.tcc.codec;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.tools.ToolProvider;

/** Compiles random data classes, some of which lose data in JSON, each with a static method {@code sample()}. Confined to one thread. */
final class GeneratedTypes {

    /** @param isPlain whether JSON has no reason to change a value of the type */
    record Type(String name, String sample, boolean isPlain) {}

    private static final List<Type> VALUES = List.of(
            new Type("int", "7", true),
            new Type("boolean", "true", true),
            new Type("Long", "1L << 60", true),
            new Type("String", "\"tea\"", true),
            new Type("String", "null", true),
            new Type("BigDecimal", "new BigDecimal(\"19.90\")", true),
            new Type("Instant", "Instant.ofEpochSecond(5, 123456789)", true),
            new Type("DayOfWeek", "DayOfWeek.MONDAY", true),
            new Type("byte[]", "new byte[] {1, 2}", true),
            new Type("Object", "5L", true),
            new Type("Object", "DayOfWeek.MONDAY", false),
            new Type("java.sql.Timestamp", "java.sql.Timestamp.from(Instant.ofEpochSecond(5, 123456789))", false));

    private final RandomGenerator random;
    private final List<Type> classes = new ArrayList<>();
    private final StringBuilder source = new StringBuilder(
            "import com.fasterxml.jackson.annotation.*; import java.math.*; import java.time.*; import java.util.*;\npublic class Types {\n");

    GeneratedTypes(long seed, int count) {
        this.random = new SplittableRandom(seed);
        IntStream.range(0, count).forEach(number -> addClass("T" + number));
        source.append("}\n");
    }

    List<Type> classes() {
        return classes;
    }

    String sourceOf(Type type) {
        return source.toString()
                .lines()
                .filter(line -> line.contains("/*" + type.name() + "*/"))
                .collect(Collectors.joining());
    }

    /** Returns a loader in which the class of a type is {@code Types$<name>}. */
    URLClassLoader compile(Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("Types.java"), source);
        String annotations = Path.of(JsonIgnore.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI())
                .toString();
        int status = ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", "-parameters", "-nowarn", "-cp", annotations, file.toString());
        if (status != 0) {
            throw new IllegalStateException("The generated classes do not compile:\n" + source);
        }
        return new URLClassLoader(new URL[] {folder.toUri().toURL()}, getClass().getClassLoader());
    }

    private void addClass(String name) {
        boolean isRecord = random.nextBoolean();
        boolean isPlain = true;
        List<String> members = new ArrayList<>();
        List<String> samples = new ArrayList<>();
        for (int i = random.nextInt(1, 4); i > 0; i--) {
            Type type = fieldType();
            int flaw = random.nextInt(14);
            isPlain &= type.isPlain() && flaw > 3;
            members.add(
                    isRecord ? (flaw < 2 ? "@JsonIgnore " : "") + type.name() + " f" + i : field(type, "f" + i, flaw));
            samples.add(
                    isRecord
                            ? type.sample()
                            : "value.f%d = %s;".formatted(i, flaw == 3 && !isPrimitive(type) ? "null" : type.sample()));
        }
        // An entity is equal to any other with its ID.
        String equals = random.nextInt(3) == 0
                ? "public boolean equals(Object other) { return true; } public int hashCode() { return 1; }"
                : "";
        source.append(
                isRecord
                        ? "/*%1$s*/ public record %1$s(%2$s) { %3$s public static %1$s sample() { return new %1$s(%4$s); } }%n"
                                .formatted(name, String.join(", ", members), equals, String.join(", ", samples))
                        : "/*%1$s*/ public static class %1$s { %2$s %3$s public static %1$s sample() { %1$s value = new %1$s(); %4$s return value; } }%n"
                                .formatted(name, String.join(" ", members), equals, String.join(" ", samples)));
        classes.add(new Type(name, name + ".sample()", isPlain));
    }

    private static String field(Type type, String name, int flaw) {
        return switch (flaw) {
            case 0 -> "@JsonIgnore public %s %s;".formatted(type.name(), name);
            case 1 -> "private %s %s;".formatted(type.name(), name);
            case 2 ->
                "@JsonProperty(access = JsonProperty.Access.WRITE_ONLY) public %s %s;".formatted(type.name(), name);
            case 3 ->
                "@JsonInclude(JsonInclude.Include.NON_NULL) public %s %s = %s;"
                        .formatted(type.name(), name, type.sample());
            default -> "public %s %s;".formatted(type.name(), name);
        };
    }

    /** Nesting uses only the first classes, which keeps the values small. */
    private Type fieldType() {
        Type element = classes.isEmpty() || random.nextInt(3) > 0
                ? VALUES.get(random.nextInt(VALUES.size()))
                : classes.get(random.nextInt(Math.min(classes.size(), 25)));
        if (isPrimitive(element) || element.sample().equals("null")) {
            return element;
        }
        return switch (random.nextInt(8)) {
            case 0 -> wrap(element, "List<%s>", "new ArrayList<%s>(Collections.singletonList(%s))");
            case 1 -> wrap(element, "Set<%s>", "new HashSet<%s>(Collections.singleton(%s))");
            case 2 ->
                wrap(element, "Map<String, %s>", "new HashMap<String, %s>(Collections.singletonMap(\"key\", %s))");
            case 3 -> wrap(element, "Optional<%s>", "Optional.<%s>of(%s)");
            default -> element;
        };
    }

    private static Type wrap(Type element, String name, String sample) {
        return new Type(
                name.formatted(element.name()), sample.formatted(element.name(), element.sample()), element.isPlain());
    }

    private static boolean isPrimitive(Type type) {
        return List.of("int", "boolean").contains(type.name());
    }
}
