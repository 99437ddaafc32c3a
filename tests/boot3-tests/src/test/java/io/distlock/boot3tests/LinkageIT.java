package io.distlock.boot3tests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringBootVersion;

/** Checks every published class against the libraries of Spring Boot 3.5. */
class LinkageIT {

    /** A new finding needs a call that links on both versions, or a counterpart in the adapter and a line in {@code unlinked.txt}. */
    @Test
    void onlyKnownReferencesDoNotLink() throws IOException {
        Linkage linkage = linkage();
        Set<String> found = new TreeSet<>();
        for (Path module : ClassPaths.published()) {
            for (ClassFile file : classes(module)) {
                String name = file.name().substring("io/distlock/".length());
                linkage.problems(file).forEach(problem -> found.add(name + " " + problem));
            }
        }
        List<String> known = Files.readAllLines(ClassPaths.TESTS.resolve("unlinked.txt")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();

        assertThat(found.stream().filter(problem -> known.stream().noneMatch(problem::startsWith)))
                .as("references that do not link")
                .isEmpty();
        assertThat(known.stream().filter(line -> found.stream().noneMatch(problem -> problem.startsWith(line))))
                .as("obsolete lines")
                .isEmpty();
    }

    @Test
    void noClassPathMixesSpringBootVersions() {
        for (List<Path> path : List.of(ClassPaths.boot3(), ClassPaths.tutorial())) {
            assertThat(path.stream().filter(jar -> jar.toString().contains("/org/springframework/boot/")))
                    .isNotEmpty()
                    .allMatch(jar -> jar.getParent().endsWith(SpringBootVersion.getVersion()));
        }
        assertThat(SpringBootVersion.getVersion()).startsWith("3.5.");
    }

    private static Linkage linkage() throws IOException {
        return new Linkage(
                ClassPaths.loader(ClassPaths.with(ClassPaths.boot4(), ClassPaths.published().stream())),
                ClassPaths.loader(ClassPaths.boot3()));
    }

    private static List<ClassFile> classes(Path module) throws IOException {
        if (Files.isDirectory(module)) {
            return classesBelow(module);
        }
        try (FileSystem jar = FileSystems.newFileSystem(module)) {
            return classesBelow(jar.getPath("/"));
        }
    }

    private static List<ClassFile> classesBelow(Path root) throws IOException {
        List<ClassFile> classes = new ArrayList<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(
                            each -> each.toString().endsWith(".class") && !each.endsWith("module-info.class"))
                    .toList()) {
                classes.add(ClassFile.read(Files.readAllBytes(file)));
            }
        }
        return classes;
    }
}
