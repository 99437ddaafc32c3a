package io.distlock.released;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** One version of this repository, with compiled modules. */
record SourceTree(Path root) {

    /** The published modules that are compiled. */
    List<Path> modules() {
        return walk(root, 2)
                .filter(folder -> !folder.startsWith(root.resolve("tests")))
                .filter(folder -> !folder.startsWith(root.resolve("samples")))
                .filter(folder -> Files.isDirectory(folder.resolve("src/main/java")))
                .filter(folder -> Files.isDirectory(folder.resolve("target/classes")))
                .toList();
    }

    /** The files at or below a path that have an extension, without the output of builds. */
    Stream<Path> files(Path below, String extension) {
        Path start = root.resolve(below);
        return walk(start, Integer.MAX_VALUE)
                .filter(file -> file.toString().endsWith(extension))
                .filter(file -> !root.relativize(file).toString().contains("/target/"));
    }

    private static Stream<Path> walk(Path start, int depth) {
        try (Stream<Path> paths = Files.walk(start, depth)) {
            return paths.toList().stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
