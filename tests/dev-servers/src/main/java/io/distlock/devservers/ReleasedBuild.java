package io.distlock.devservers;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lets some workers of a test run on the build of a released version, beside those on today's: for {@code tests/compatibility/released}. The
 * property {@code released.build} is the folder of that build, whose modules have their class paths in {@code target/class-path}, and
 * {@code released.workers} a regular expression that the names of those workers match.
 */
public final class ReleasedBuild {

    private ReleasedBuild() {}

    /** What starts this worker. */
    static JavaCommand java(String worker, Class<?> main) {
        JavaCommand today = JavaCommand.of(main);
        String workers = System.getProperty("released.workers", "");
        return worker.matches(workers) ? today.withClassPath(classPath(main)) : today;
    }

    /**
     * Replaces the published modules on a command's class path with those of a release, and drops the ones that the release lacks. Test
     * modules and third-party libraries stay.
     *
     * @param build the root directory of the compiled release
     */
    public static JavaCommand withModulesOf(Path build, JavaCommand command) {
        List<String> released = new ArrayList<>();
        List<String> others = new ArrayList<>();
        for (String entry : command.classPath().split(File.pathSeparator, -1)) {
            publishedModuleAt(Path.of(entry))
                    .ifPresentOrElse(
                            name -> module(build, folder -> folder.endsWith(name))
                                    .map(folder -> folder.resolve("target/classes"))
                                    .filter(Files::exists)
                                    .ifPresent(classes -> released.add(classes.toString())),
                            () -> others.add(entry));
        }
        if (released.isEmpty()) {
            throw new DevServerException(build + " has no compiled module that replaces one on the class path");
        }
        released.addAll(others);
        return command.withClassPath(String.join(File.pathSeparator, released));
    }

    /** The name of the module outside {@code tests} whose {@code target} directory contains this class path entry. */
    private static Optional<Path> publishedModuleAt(Path entry) {
        return Optional.ofNullable(entry.getParent())
                .filter(folder -> folder.endsWith("target"))
                .map(Path::getParent)
                .filter(module -> !module.endsWith("tests/" + module.getFileName()))
                .map(Path::getFileName);
    }

    /** Searched for, because classes and modules move between versions. */
    private static Optional<Path> moduleOf(Class<?> type) {
        String file = type.getName().replace('.', '/') + ".class";
        return module(folder -> Files.exists(folder.resolve("target/classes/" + file))
                || Files.exists(folder.resolve("target/test-classes/" + file)));
    }

    private static Optional<Path> module(Predicate<Path> wanted) {
        return module(Path.of(System.getProperty("released.build")), wanted);
    }

    private static Optional<Path> module(Path build, Predicate<Path> wanted) {
        try (Stream<Path> folders = Files.walk(build, 2)) {
            return folders.filter(wanted).findFirst();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String classPath(Class<?> main) {
        return moduleOf(main).map(ReleasedBuild::classPath).orElseGet(ReleasedBuild::classPathForNewWorker);
    }

    /** A worker that is newer than the release runs from today's test classes, on the released version of the module under test. */
    private static String classPathForNewWorker() {
        Path today = Path.of("").toAbsolutePath();
        Path released = module(folder -> folder.endsWith(today.getFileName()))
                .orElseThrow(() -> new DevServerException("The released build has no module " + today.getFileName()));
        return classPath(released) + File.pathSeparator + today.resolve("target/test-classes");
    }

    private static String classPath(Path module) {
        try {
            return String.join(
                    File.pathSeparator,
                    module.resolve("target/test-classes").toString(),
                    module.resolve("target/classes").toString(),
                    Stream.of(Files.readString(module.resolve("target/class-path"))
                                    .strip()
                                    .split(File.pathSeparator))
                            // The starter only compiles against RocketMQ, whose own dependencies are missing.
                            .filter(entry -> !entry.contains("/org/apache/rocketmq/"))
                            .collect(Collectors.joining(File.pathSeparator)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
