package io.distlock.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.documentation.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** The recorded lists of the last release. {@code tests/compatibility/record} creates those of a new baseline, and never overwrites one. */
enum Released {
    PROPERTIES,
    ENDPOINTS,
    METERS,
    PROBLEMS,
    ARTIFACTS;

    private static final Path FOLDER = Repository.ROOT
            .resolve("tests/documentation/src/test/resources/released")
            .resolve(Repository.read(Repository.ROOT.resolve("tests/compatibility/baseline"))
                    .strip());

    /** The name of the list, with which its accepted breaks begin. */
    String kind() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Fails unless the missing lines are exactly the accepted ones. */
    void isKeptBy(List<String> today) {
        Path file = FOLDER.resolve(kind() + ".txt");
        if (Boolean.getBoolean("released.record") && Files.notExists(file)) {
            write(file, today);
        }
        List<String> released = Repository.read(file).lines().toList();

        assertThat(released).isNotEmpty();
        AcceptedBreaks.read()
                .verify(
                        kind(),
                        released.stream().filter(line -> !today.contains(line)).toList());
    }

    private static void write(Path file, List<String> lines) {
        try {
            Files.createDirectories(file.getParent());
            Files.write(file, lines);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
