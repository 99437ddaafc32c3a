package io.distlock.behavior;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Compares recordings. The arguments are their folder, the variants, and optionally a file of accepted differences. */
final class Comparison {

    private Comparison() {}

    public static void main(String[] arguments) throws IOException {
        Path folder = Path.of(arguments[0]);
        var accepted =
                AcceptedDifferences.parse(arguments.length > 2 ? Files.readAllLines(Path.of(arguments[2])) : List.of());
        boolean failed = false;
        for (Variant variant : Variant.parse(arguments[1])) {
            List<String> before = Files.readAllLines(variant.recordingIn(folder.resolve("old")));
            List<String> after = Files.readAllLines(variant.recordingIn(folder.resolve("new")));
            List<String> differences = differences(variant, before, after);
            List<String> unexpected =
                    differences.stream().filter(line -> !accepted.accepts(line)).toList();
            unexpected.forEach(System.out::println);
            System.out.printf(
                    "%s: %d observations, %d accepted and %d unexpected differences%n",
                    variant.id(), after.size(), differences.size() - unexpected.size(), unexpected.size());
            failed |= !unexpected.isEmpty();
        }
        if (failed) {
            System.out.printf(
                    "The old (-) and the new (+) version behave differently. The recordings and logs are in %s.%n"
                            + "If a difference is intended, list it in tests/compatibility/accepted-behavior.txt.%n",
                    folder);
            System.exit(1);
        }
    }

    static List<String> differences(Variant variant, List<String> before, List<String> after) {
        return Stream.concat(
                        Lines.without(before, after).stream().map(line -> "- " + variant.id() + " | " + line),
                        Lines.without(after, before).stream().map(line -> "+ " + variant.id() + " | " + line))
                .sorted(Comparator.comparing(difference -> difference.substring(1)))
                .toList();
    }
}
