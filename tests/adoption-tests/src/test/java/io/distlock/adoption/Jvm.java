package io.distlock.adoption;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** A running process whose output goes to a file. */
final class Jvm implements AutoCloseable {

    /** It starts several application contexts in a row. */
    private static final Duration STARTUP = TestTimeout.LIMIT.multipliedBy(3);

    private final Process process;
    private final Path log;

    Jvm(ProcessBuilder builder, Path log) throws IOException {
        this.process =
                builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        this.log = log;
    }

    /** Waits until the output contains the text, and returns it. */
    String awaitOutput(String text) throws IOException {
        await().atMost(STARTUP).until(() -> !process.isAlive() || output().contains(text));
        String output = output();
        assertThat(output).contains(text);
        return output;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }

    private String output() throws IOException {
        return new String(Files.readAllBytes(log), UTF_8);
    }
}
