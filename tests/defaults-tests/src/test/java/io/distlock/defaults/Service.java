package io.distlock.defaults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** The running process of a {@link Project}. */
final class Service implements AutoCloseable {

    private static final String STARTED = "Started Application";
    private static final String OUTPUT = "output.log";
    private static final Pattern PROBLEM = Pattern.compile("\\[distlock:([a-z0-9.-]+)]");

    private final Path directory;
    private final Process process;

    Service(ProcessBuilder command) throws IOException {
        this.directory = command.directory().toPath();
        this.process = command.redirectErrorStream(true)
                .redirectOutput(directory.resolve(OUTPUT).toFile())
                .start();
    }

    void awaitStart() throws IOException {
        await().atMost(TestTimeout.LIMIT).until(() -> !process.isAlive() || output().contains(STARTED));
        assertThat(output()).contains(STARTED);
    }

    String output() throws IOException {
        return read(OUTPUT);
    }

    /** Reads a file in the working directory of the process. */
    String read(String file) throws IOException {
        return new String(Files.readAllBytes(directory.resolve(file)), UTF_8);
    }

    /** The IDs of the problems that the service has logged. */
    List<String> problems() throws IOException {
        return PROBLEM.matcher(output())
                .results()
                .map(match -> match.group(1))
                .distinct()
                .toList();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
