package io.distlock.released;

import io.distlock.documentation.Repository;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The intended breaks. An entry is a kind, which is {@link #API} or that of a {@link Released} list, a space, and a line of that kind. */
record AcceptedBreaks(List<String> entries) {

    static final String API = "api";

    private static final String FILE = "tests/compatibility/accepted-breaks.txt";

    static AcceptedBreaks read() {
        return new AcceptedBreaks(Repository.read(Repository.ROOT.resolve(FILE))
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList());
    }

    /** Fails unless the breaks of a kind are exactly its entries. The message has the lines to add and to delete. */
    void verify(String kind, List<String> breaks) {
        List<String> found =
                breaks.stream().map(line -> (kind + " " + line).strip()).toList();
        String message = section(
                        "These break programs that follow the docs of the last release. If that is intended, add an upgrade step to CHANGELOG.md, and these lines to",
                        found.stream().filter(entry -> !entries.contains(entry)))
                + section(
                        "These breaks do not occur. Delete them from",
                        entries.stream().filter(entry -> entry.startsWith(kind + " ") && !found.contains(entry)));
        if (!message.isEmpty()) {
            throw new AssertionError(message);
        }
    }

    /** Returns the entries whose names no row of the table below the heading "Upgrade steps" has, each with those names. */
    List<String> withoutStepIn(String changelog) {
        List<String> steps = changelog
                .lines()
                .dropWhile(line -> !line.matches("#+ Upgrade steps"))
                .skip(1)
                .takeWhile(line -> !line.startsWith("#"))
                .filter(line -> line.startsWith("|"))
                .toList();
        return entries.stream()
                .filter(entry -> steps.stream()
                        .noneMatch(step -> namesOf(entry).stream().allMatch(name -> mentions(step, name))))
                .map(entry -> entry + " needs a row with " + String.join(" and ", namesOf(entry)))
                .toList();
    }

    /** Throws {@link IllegalArgumentException} for an unknown kind, whose entries no test would compare. */
    private static List<String> namesOf(String entry) {
        List<String> words = List.of(entry.split(" ", -1));
        String kind = words.get(0);
        if (words.size() < 2
                || Stream.concat(Stream.of(API), Stream.of(Released.values()).map(Released::kind))
                        .noneMatch(kind::equals)) {
            throw new IllegalArgumentException(FILE + " has an entry of no known kind: " + entry);
        }
        if (kind.equals(Released.ENDPOINTS.kind())) {
            List<String> path = List.of(words.get(words.size() - 1).split("\\W+"));
            return List.of(words.get(2).replace("/...", ""), path.get(path.size() - 1));
        }
        String name = words.get(1).replaceFirst("[(\\[:].*", "");
        return kind.equals(API) ? List.of(name.split("\\.", -1)) : List.of(name);
    }

    /** A dotted name is not mentioned by a longer one. */
    private static boolean mentions(String step, String name) {
        String end = name.contains(".") ? "(?![\\w-]|\\.\\w)" : "(?![\\w-])";
        return Pattern.compile("(?<![\\w-])" + Pattern.quote(name) + end)
                .matcher(step)
                .find();
    }

    private static String section(String instruction, Stream<String> entries) {
        String lines = String.join("\n", entries.toList());
        return lines.isEmpty() ? "" : "%s %s:%n%s%n".formatted(instruction, FILE, lines);
    }
}
