package io.distlock.defaults;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.JavaCommand;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.springframework.util.FileSystemUtils;

/** A generated Maven project. Maven resolves its class path, so it has no library that a user's project would lack. */
final class Project {

    private static final Path APPLICATIONS = Path.of("src/test/applications");

    private final Path directory;
    private final Path javaHome;

    Project(Path directory, Path javaHome, List<Feature> features) throws IOException {
        this.directory = directory;
        this.javaHome = javaHome;
        Path sources = directory.resolve("src/main/java/example");
        FileSystemUtils.copyRecursively(APPLICATIONS.resolve("main"), sources);
        List<String> properties = new ArrayList<>();
        for (Feature feature : features) {
            for (String folder : feature.sources()) {
                FileSystemUtils.copyRecursively(APPLICATIONS.resolve(folder), sources);
            }
            properties.addAll(feature.properties());
        }
        Path resources = Files.createDirectories(directory.resolve("src/main/resources"));
        Files.write(resources.resolve("application.properties"), properties);
        Files.writeString(directory.resolve("pom.xml"), pom(features));
    }

    /** Compiles the project, and returns the command that runs it in its directory. */
    ProcessBuilder build(List<String> arguments) throws IOException {
        compile();
        // The services must reach no other machine.
        Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost");
        String libraries = Files.readString(directory.resolve("class-path"));
        ProcessBuilder builder = JavaCommand.of("example.Application")
                .withClassPath("target/classes" + File.pathSeparator + libraries)
                .withOptions("-Xms256m", "-Xmx384m", "-Djdk.net.hosts.file=" + hosts)
                .builder(arguments);
        builder.command().set(0, javaHome.resolve("bin/java").toString());
        return builder.directory(directory.toFile());
    }

    private void compile() throws IOException {
        Path log = directory.resolve("build.log");
        ProcessBuilder maven = new ProcessBuilder(
                System.getProperty("defaults.maven"),
                "-B",
                "-q",
                "-Dmaven.repo.local=" + Path.of("target/it-repository").toAbsolutePath(),
                "-Dmaven.repo.local.tail=" + System.getProperty("defaults.downloads"),
                "-Dmdep.outputFile=class-path",
                "compile",
                "dependency:build-classpath");
        maven.environment().put("JAVA_HOME", javaHome.toString());
        maven.directory(directory.toFile()).redirectErrorStream(true).redirectOutput(log.toFile());
        int status = maven.start().onExit().join().exitValue();
        assertThat(status).as(Files.readString(log)).isZero();
    }

    private static String pom(List<Feature> features) throws IOException {
        String dependencies = features.stream()
                .flatMap(feature -> feature.dependencies().stream())
                .map(Project::dependency)
                .collect(Collectors.joining("\n"));
        return Files.readString(APPLICATIONS.resolve("pom.xml"))
                .replace("@spring-boot@", System.getProperty("defaults.spring-boot"))
                .replace("@dependencies@", dependencies);
    }

    private static String dependency(String notation) {
        String[] parts = notation.split("!", -1);
        String[] coordinates = parts[0].split(":", -1);
        String xml = element("groupId", coordinates[0]) + element("artifactId", coordinates[1]);
        if (coordinates.length > 2) {
            xml += element("version", coordinates[2]);
        }
        if (parts.length > 1) {
            String excluded = element("groupId", coordinates[0]) + element("artifactId", parts[1]);
            xml += element("exclusions", element("exclusion", excluded));
        }
        return element("dependency", xml);
    }

    private static String element(String name, String content) {
        return "<" + name + ">" + content + "</" + name + ">";
    }
}
