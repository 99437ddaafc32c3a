package io.distlock.behavior;

import java.io.File;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.springframework.boot.loader.tools.Library;
import org.springframework.boot.loader.tools.LibraryScope;
import org.springframework.boot.loader.tools.Repackager;
import org.springframework.util.FileSystemUtils;
import org.springframework.util.StringUtils;

/** The classes of an application, which are compiled once and packaged with each version of distlock. */
final class CompiledApplication {

    private static final Path MODULE = Path.of("tests/behavior-tests");
    private static final Path ORIGINALS = Path.of("tests/adoption-tests/src/test/applications");
    private static final Path ADDITIONS = MODULE.resolve("src/test/applications");

    private final Application application;
    private final Path classes;

    /** Compiles into a new folder, against a build of distlock. */
    CompiledApplication(Application application, Path build, Path classes) throws IOException {
        this.application = application;
        this.classes = classes;
        FileSystemUtils.copyRecursively(ORIGINALS.resolve(application.id()).resolve("main"), classes);
        FileSystemUtils.copyRecursively(ADDITIONS.resolve(application.id()), classes);
        FileSystemUtils.copyRecursively(ADDITIONS.resolve("probe"), classes);
        String classPath = StringUtils.collectionToDelimitedString(libraries(build), File.pathSeparator);
        List<String> arguments =
                new ArrayList<>(List.of("-parameters", "-proc:none", "-Xlint:-removal", "-cp", classPath));
        try (Stream<Path> files = Files.walk(classes)) {
            files.map(Path::toString).filter(file -> file.endsWith(".java")).forEach(arguments::add);
        }
        run("javac", arguments.toArray(String[]::new));
    }

    /** Creates an executable jar in a folder, with the code of Spring Boot's Maven plugin. */
    void packageWith(Path build, Path folder) throws IOException {
        Path jar = application.jarIn(Files.createDirectories(folder));
        run("jar", "c0f", jar.toString(), "-C", classes.toString(), ".");
        Repackager repackager = new Repackager(jar.toFile());
        repackager.setMainClass(application.mainClass());
        repackager.setBackupSource(false);
        repackager.repackage(callback -> {
            for (Path library : libraries(build)) {
                callback.library(new Library(library.toFile(), LibraryScope.COMPILE));
            }
        });
    }

    /** The application's libraries, and what the starters of this build bring. As in Maven, the application's versions win. */
    private Collection<Path> libraries(Path build) throws IOException {
        List<Path> jars = new ArrayList<>();
        dependencies(MODULE).stream().filter(application::uses).forEach(jars::add);
        for (String starter : application.starters()) {
            Path module = build.resolve("starters").resolve(starter);
            jars.add(module.resolve("target/%s-%s.jar".formatted(starter, version(module))));
            jars.addAll(dependencies(module));
        }
        Map<Path, Path> byArtifact = new LinkedHashMap<>();
        // The grandparent is the artifact's folder in a Maven repository, and the module's folder in a build.
        jars.forEach(jar -> byArtifact.putIfAbsent(jar.getParent().getParent(), jar));
        return byArtifact.values();
    }

    private static String version(Path module) throws IOException {
        Properties properties = new Properties();
        properties.load(new StringReader(Files.readString(module.resolve("target/maven-archiver/pom.properties"))));
        return properties.getProperty("version");
    }

    private static List<Path> dependencies(Path module) throws IOException {
        String classPath = Files.readString(module.resolve("target/runtime-class-path"));
        return Stream.of(classPath.strip().split(File.pathSeparator))
                .map(Path::of)
                .toList();
    }

    private static void run(String tool, String... arguments) {
        if (ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, arguments) != 0) {
            throw new IllegalStateException(tool + " failed");
        }
    }
}
