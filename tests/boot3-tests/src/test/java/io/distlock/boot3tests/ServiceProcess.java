package io.distlock.boot3tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.JavaCommand;
import io.distlock.devservers.TestTimeout;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** A Spring Boot application in a JVM of its own, which logs to {@code target/<name>.log}. */
record ServiceProcess(Process process, Path log) implements AutoCloseable {

    static ServiceProcess launch(String name, String mainClass, List<Path> classPath, String... properties)
            throws IOException {
        Path log = Path.of("target", name + ".log");
        List<String> arguments = Stream.concat(
                        Stream.of("spring.application.name=" + name, "server.address=127.0.0.1"), Stream.of(properties))
                .map(property -> "--" + property)
                .toList();
        Process process = JavaCommand.of(mainClass)
                .withClassPath(String.join(
                        File.pathSeparator,
                        classPath.stream().map(Path::toString).toList()))
                .builder(arguments)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        return new ServiceProcess(process, log);
    }

    void awaitStart() throws IOException {
        Awaitility.await()
                .atMost(TestTimeout.LIMIT)
                .until(() -> !process.isAlive() || output().contains("(process running for"));
        assertThat(process.isAlive()).as(output()).isTrue();
    }

    String output() throws IOException {
        return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
