package io.distlock.released;

import io.distlock.documentation.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The types that keep working in later versions: each package says in its description which of its own do. */
final class PublicApi {

    private static final Pattern PACKAGE = Pattern.compile("(?m)^package (.+);");
    private static final Pattern STATEMENT =
            Pattern.compile("<p>(API: .*?; the rest may change|API: every public type|Internal: all)");
    private static final Pattern TYPE = Pattern.compile("\\{@link (\\w+)}");

    private static final List<Class<?>> TYPES = Repository.publishedPackages().stream()
            .flatMap(PublicApi::typesOf)
            .flatMap(PublicApi::withNested)
            .toList();

    private PublicApi() {}

    static List<Class<?>> types() {
        return TYPES;
    }

    private static Stream<Class<?>> typesOf(Path description) {
        String text = Repository.read(description);
        Matcher statement = STATEMENT.matcher(text.replaceAll("\\s*\\R \\*\\s*", " "));
        if (!statement.find()) {
            throw new IllegalStateException(description + " does not say what of the package is API");
        }
        String api = statement.group(1);
        if (api.startsWith("Internal")) {
            return Stream.empty();
        }
        Stream<String> names = api.endsWith("every public type")
                ? namesIn(description.getParent())
                : TYPE.matcher(api).results().map(name -> name.group(1));
        String prefix = PACKAGE.matcher(text)
                .results()
                .map(MatchResult::group)
                .findFirst()
                .orElseThrow();
        String name = prefix.substring("package ".length(), prefix.length() - 1);
        return names.<Class<?>>map(type -> load(name + "." + type))
                .filter(type -> Modifier.isPublic(type.getModifiers()));
    }

    private static Stream<String> namesIn(Path folder) {
        try (Stream<Path> files = Files.list(folder)) {
            return files
                    .map(file -> file.getFileName().toString())
                    .filter(file -> file.endsWith(".java") && !file.equals("package-info.java"))
                    .map(file -> file.replace(".java", ""))
                    .sorted()
                    .toList()
                    .stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Stream<Class<?>> withNested(Class<?> type) {
        return Stream.concat(
                Stream.of(type),
                Arrays.stream(type.getDeclaredClasses())
                        .filter(nested -> Modifier.isPublic(nested.getModifiers()))
                        .flatMap(PublicApi::withNested));
    }

    private static Class<?> load(String name) {
        try {
            return Class.forName(name, false, PublicApi.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(name + " is named as API and does not exist", e);
        }
    }
}
