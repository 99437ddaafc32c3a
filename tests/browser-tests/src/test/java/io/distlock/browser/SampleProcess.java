package io.distlock.browser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.JavaCommand;
import io.distlock.devservers.TestTimeout;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A sample or a test application in its own JVM, isolated from the settings of other samples. Not thread-safe. */
final class SampleProcess implements AutoCloseable {

    private static final HttpClient HTTP = HttpClient.newHttpClient();

    /** On the class path for other tests; the samples do not use it. */
    private static final Pattern SPRING_SECURITY = Pattern.compile("spring-(boot-)?security");

    private final Path output;
    private final Process process;

    private SampleProcess(Path output, Process process) {
        this.output = output;
        this.process = process;
    }

    /** Starts a main class. Of the samples, only the one in the folder of this name is on its class path. */
    static SampleProcess start(String sample, String mainClass, String... arguments) throws IOException {
        JavaCommand command = JavaCommand.of(mainClass);
        String classPath = Arrays.stream(command.classPath().split(File.pathSeparator))
                .filter(entry -> !entry.contains("/samples/") || entry.contains("/samples/" + sample + "/"))
                .filter(entry -> !SPRING_SECURITY.matcher(entry).find())
                .collect(Collectors.joining(File.pathSeparator));
        Path output = Files.createTempFile(sample, ".log");
        ProcessBuilder builder = command.withClassPath(classPath)
                .builder(arguments)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        return new SampleProcess(output, builder.start());
    }

    long pid() {
        return process.pid();
    }

    /** Waits until the sample has printed this. */
    MatchResult awaitOutput(String pattern) {
        await().atMost(TestTimeout.LIMIT.multipliedBy(2))
                .failFast(() -> assertThat(process.isAlive()).as(output()).isTrue())
                .untilAsserted(() -> assertThat(output()).containsPattern(pattern));
        return Pattern.compile(pattern).matcher(output()).results().findFirst().orElseThrow();
    }

    static HttpResponse<String> call(String method, String address) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(address))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        try {
            return HTTP.send(request, HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private String output() {
        try {
            return Files.readString(output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws InterruptedException, IOException {
        process.destroy();
        if (!process.waitFor(TestTimeout.SECONDS, TimeUnit.SECONDS)) {
            process.destroyForcibly();
        }
        Files.delete(output);
    }
}
