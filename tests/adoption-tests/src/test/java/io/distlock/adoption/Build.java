package io.distlock.adoption;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.JavaCommand;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.springframework.util.FileSystemUtils;
import org.springframework.util.StringUtils;

/** A compiled copy of an application, as it was written or after it has adopted distlock. */
final class Build {

    private static final Path SOURCES = Path.of("src/test/applications");
    private static final String LAUNCHER = "TestThenRun";
    private static final String ANNOTATION = "@io.distlock.txn.DistributedTransaction ";
    private static final String PROPERTIES =
            """
            distlock:
              initialize-schema: always
              txn:
                services: order, stock
                secret: ${DISTLOCK_SECRET}
            """;

    private final Application application;
    private final Path directory;
    private final Path main;
    private final Path test;
    private final String libraries;

    /** Adoption adds the dependency, the properties and the annotation, and changes no file of the tests. */
    Build(Application application, boolean adopted) throws IOException {
        this.application = application;
        this.directory = Path.of("target", adopted ? "after" : "before", application.service());
        this.main = directory.resolve("main");
        this.test = directory.resolve("test");
        this.libraries = libraries(application, adopted);
        var unused = FileSystemUtils.deleteRecursively(directory);
        FileSystemUtils.copyRecursively(SOURCES.resolve(application.service()), directory);
        Files.copy(SOURCES.resolve(LAUNCHER + ".java"), test.resolve(LAUNCHER + ".java"));
        if (adopted) {
            Files.writeString(main.resolve("application.yml"), PROPERTIES, StandardOpenOption.APPEND);
            for (Path source : sources(main)) {
                String initiator = application.initiator();
                Files.writeString(source, Files.readString(source).replace(initiator, ANNOTATION + initiator));
            }
        }
        compile();
    }

    /** Runs the test suite, and then the application. Only the application receives the arguments. */
    Jvm testThenRun(List<String> arguments) throws IOException {
        List<String> all = new ArrayList<>();
        all.add(application.mainClass());
        all.add("--spring.config.location=" + main.resolve("application.yml").toUri());
        all.addAll(arguments);
        // Clients address services by name, and must reach no other machine.
        Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost");
        ProcessBuilder builder = JavaCommand.of(LAUNCHER)
                .withClassPath(String.join(File.pathSeparator, test.toString(), main.toString(), libraries))
                .withOptions("-Xms256m", "-Xmx384m", "-Djdk.net.hosts.file=" + hosts)
                .builder(all);
        builder.environment().remove("DISTLOCK_SECRET");
        return new Jvm(builder, directory.resolve("output.log"));
    }

    /** Each class file goes next to its source, so the two directories also serve as the class path. */
    private void compile() throws IOException {
        List<String> arguments = new ArrayList<>(List.of("-parameters", "-proc:none", "-cp", libraries));
        for (Path root : List.of(main, test)) {
            sources(root).forEach(source -> arguments.add(source.toString()));
        }
        ByteArrayOutputStream messages = new ByteArrayOutputStream();
        int status =
                ToolProvider.getSystemJavaCompiler().run(null, messages, messages, arguments.toArray(String[]::new));
        assertThat(status).as(messages.toString(UTF_8)).isZero();
    }

    private static List<Path> sources(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(file -> file.toString().endsWith(".java")).toList();
        }
    }

    private static String libraries(Application application, boolean adopted) throws IOException {
        List<String> libraries = new ArrayList<>();
        String all = JavaCommand.of(Build.class).classPath();
        for (String entry : StringUtils.tokenizeToStringArray(all, File.pathSeparator)) {
            Path path = Path.of(entry);
            if (application.uses(path.getFileName().toString()) && (adopted || !isDistlock(path))) {
                libraries.add(entry);
            }
        }
        return String.join(File.pathSeparator, libraries);
    }

    private static boolean isDistlock(Path entry) throws IOException {
        try (URLClassLoader loader = new URLClassLoader(new URL[] {entry.toUri().toURL()}, null)) {
            return loader.findResource("io/distlock/") != null;
        }
    }
}
