package io.distlock.released;

import io.distlock.documentation.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The types that a {@code package-info.java} declares as API. */
final class PublicApi {

    private static final Pattern STATEMENT = Pattern.compile(
            "<p>(API: .*?; the rest may change|API: every public type|Internal: all).* package (\\S+);");
    private static final Pattern TYPE = Pattern.compile("\\{@link (\\w+)}");

    private PublicApi() {}

    /** Returns the qualified names of top-level types. Throws {@link IllegalStateException} if the declaration is missing or outdated. */
    static Stream<String> typesOf(Path description) {
        Matcher statement = STATEMENT.matcher(Repository.read(description).replaceAll("\\s*\\R( \\*\\s*)?", " "));
        if (!statement.find()) {
            throw new IllegalStateException(description + " does not say what of the package is API");
        }
        String api = statement.group(1);
        List<String> existing = namesIn(description.getParent());
        List<String> names = api.endsWith("every public type")
                ? existing
                : TYPE.matcher(api).results().map(name -> name.group(1)).toList();
        if (!existing.containsAll(names)) {
            throw new IllegalStateException(description + " declares a type as API that does not exist");
        }
        return names.stream().map(name -> statement.group(2) + "." + name);
    }

    private static List<String> namesIn(Path folder) {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(file -> file.endsWith(".java") && !file.equals("package-info.java"))
                    .map(file -> file.replace(".java", ""))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
