package io.distlock.released;

import io.distlock.documentation.Repository;
import java.nio.file.Path;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The code that one version shows to users: its samples, and the snippets and inline code of its README and manual, without the pages for
 * contributors. Names are matched as words, so a member with a common name can count although it is not shown. Immutable.
 */
final class UserDocs {

    private static final Pattern CODE = Pattern.compile("(?s)```.*?```|`[^`\n]+`");
    private static final Pattern STRING = Pattern.compile("\"(?:[^\"\\\\\n]|\\\\.)*+\"");

    private final String code;
    private final Set<String> words;
    private final Set<String> types;

    UserDocs(SourceTree version) {
        Stream<String> pages = Stream.of("README.md", "docs", "samples")
                .flatMap(path -> version.files(Path.of(path), ".md"))
                .filter(page -> !page.startsWith(version.root().resolve("docs/contributing")))
                .flatMap(page -> CODE.matcher(Repository.read(page)).results().map(MatchResult::group));
        Stream<String> samples = version.files(Path.of("samples"), ".java").map(Repository::read);
        code = Stream.concat(pages, samples).collect(Collectors.joining("\n"));
        words = matches("(\\w+)").collect(Collectors.toSet());
        Stream<String> declared = version.modules().stream()
                .flatMap(module -> version.files(module.resolve("src/main/java"), "package-info.java"))
                .flatMap(PublicApi::typesOf)
                .filter(type -> words.contains(type.substring(type.lastIndexOf('.') + 1)));
        types = Stream.concat(declared, matches("import (?:static )?(io\\.distlock[a-z0-9.]+\\w+)"))
                .collect(Collectors.toSet());
    }

    /** Whether the docs import a type, or name it and it is declared as API. A nested type counts if they also name that. */
    boolean showsType(String binaryName) {
        String[] names = binaryName.split("\\$", -1);
        return types.contains(names[0]) && Stream.of(names).skip(1).allMatch(words::contains);
    }

    boolean showsMember(String name) {
        return words.contains(name);
    }

    boolean showsImplementationOf(String simpleName) {
        return matches("((?:implements|extends) [\\w.<>, ]*\\b%1$s\\b(?!\\.)|new (?:\\w+\\.)?%1$s(?:<>)?\\(\\) \\{)"
                        .formatted(simpleName))
                .findAny()
                .isPresent();
    }

    /** Constructors share their name with the type, so only the number of arguments tells which one is shown. */
    boolean showsConstructor(String simpleName, int parameters, boolean isVarargs) {
        return showsImplementationOf(simpleName)
                || code.contains(simpleName + "::new")
                || Pattern.compile("new (?:\\w+\\.)*" + simpleName + "(?:<>)?\\(")
                        .matcher(code)
                        .results()
                        .mapToInt(call -> argumentsAt(call.end()))
                        .anyMatch(arguments -> isVarargs ? arguments >= parameters - 1 : arguments == parameters);
    }

    private int argumentsAt(int start) {
        String call = STRING.matcher(code.substring(start)).replaceAll("text").stripLeading();
        int commas = 0;
        int depth = 0;
        for (int i = 0; i < call.length() && depth >= 0; i++) {
            switch (call.charAt(i)) {
                case '(', '{' -> depth++;
                case ')', '}' -> depth--;
                case ',' -> commas += depth == 0 ? 1 : 0;
                default -> {}
            }
        }
        return call.startsWith(")") ? 0 : commas + 1;
    }

    private Stream<String> matches(String regex) {
        return Pattern.compile(regex).matcher(code).results().map(match -> match.group(1));
    }
}
