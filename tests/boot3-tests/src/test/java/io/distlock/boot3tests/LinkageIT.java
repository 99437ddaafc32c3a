package io.distlock.boot3tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verifyNoInteractions;

import io.distlock.diagnostics.Problems;
import io.distlock.spring.LibraryHook;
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
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringBootVersion;

/** Checks every published class against the libraries of Spring Boot 3.5, and against the oldest supported versions. */
class LinkageIT {

    private static Set<String> unlinkedOnBoot3;

    @BeforeAll
    static void link() throws IOException {
        unlinkedOnBoot3 =
                unlinked(ClassPaths.with(ClassPaths.boot4(), ClassPaths.published().stream()), ClassPaths.boot3());
    }

    /** A new finding needs a call that links on both versions, or a counterpart in the adapter and a line in {@code unlinked.txt}. */
    @Test
    void onlyKnownReferencesDoNotLink() throws IOException {
        assertListed(unlinkedOnBoot3, "unlinked.txt");
    }

    /** A new finding needs a call that links on both versions, or a guard and a line in {@code unlinked-oldest.txt}. */
    @Test
    void onlyGuardedReferencesDoNotLinkWithTheOldestVersions() throws IOException {
        // The class path of Spring Boot 3.5 has no gRPC.
        List<Path> recent =
                ClassPaths.with(ClassPaths.boot3(), ClassPaths.boot4().stream().filter(jar -> jar.toString()
                        .contains("/io/grpc/")));

        Set<String> found = unlinked(recent, ClassPaths.oldest());
        found.removeIf(problem ->
                unlinkedOnBoot3.contains(problem) && !problem.matches(".* uses (io/grpc|org/apache/dubbo)/.*"));

        assertListed(found, "unlinked-oldest.txt");
    }

    @Test
    void oldestVersionsHaveTheMembersThatAreUsedByReflection() throws IOException {
        ClassLoader oldest = ClassPaths.loader(ClassPaths.oldest());
        Problems problems = mock(Problems.class);

        Stream.of(LibraryHook.values()).forEach(hook -> hook.check(oldest, problems, () -> true));

        verifyNoInteractions(problems);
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

    private static Set<String> unlinked(List<Path> compiled, List<Path> running) throws IOException {
        Linkage linkage = new Linkage(ClassPaths.loader(compiled), ClassPaths.loader(running));
        Set<String> found = new TreeSet<>();
        for (Path module : ClassPaths.publishedIn(running)) {
            for (ClassFile file : classes(module)) {
                String name = file.name().substring("io/distlock/".length());
                linkage.problems(file).forEach(problem -> found.add(name + " " + problem));
            }
        }
        return found;
    }

    private static void assertListed(Set<String> found, String list) throws IOException {
        List<String> known = Files.readAllLines(ClassPaths.TESTS.resolve(list)).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();

        assertThat(found.stream().filter(problem -> known.stream().noneMatch(problem::startsWith)))
                .as("references that do not link")
                .isEmpty();
        assertThat(known.stream().filter(line -> found.stream().noneMatch(problem -> problem.startsWith(line))))
                .as("obsolete lines")
                .isEmpty();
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
