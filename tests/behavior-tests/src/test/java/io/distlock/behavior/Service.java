package io.distlock.behavior;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The process of an application, which writes its output and events to a folder. Confined to one thread. */
final class Service implements AutoCloseable {

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Application application;
    private final int port;
    private final Path folder;
    private final Process process;
    private int eventsTaken;

    Service(Application application, int port, Path folder, List<String> command) throws IOException {
        this.application = application;
        this.port = port;
        this.folder = Files.createDirectories(folder);
        Files.createFile(folder.resolve("events.log"));
        // Clients address services by name, and must reach no other machine.
        Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("output.log").toFile());
        builder.environment().keySet().removeIf(name -> name.matches("(SPRING|DISTLOCK)_.*"));
        this.process = builder.start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
    }

    Application application() {
        return application;
    }

    String name() {
        return application.id();
    }

    HttpResponse<String> get(String path) {
        return send("GET", path).join();
    }

    CompletableFuture<HttpResponse<String>> send(String method, String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .timeout(Wait.LIMIT)
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString());
    }

    /** Returns the first event of a kind, and fails if the process ends without one. */
    Event awaitEvent(String kind) {
        Wait.until(
                folder + " reports " + kind,
                () -> !process.isAlive() || find(kind).isPresent());
        return find(kind)
                .orElseThrow(() -> new IllegalStateException(
                        "The application exited before it was %s. See %s/output.log".formatted(kind, folder)));
    }

    /** Returns the events since the last call. */
    List<Event> takeEvents() {
        List<Event> events =
                lines("events.log").skip(eventsTaken).map(Event::parse).toList();
        eventsTaken += events.size();
        return events;
    }

    List<String> output() {
        return lines("output.log").toList();
    }

    /** Makes the probe close the application context. */
    void terminate() throws IOException {
        process.getOutputStream().close();
    }

    void awaitExit() {
        Wait.until(folder + " exits", () -> !process.isAlive());
        if (process.exitValue() != 0) {
            throw new IllegalStateException("The application failed. See %s/output.log".formatted(folder));
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }

    private Optional<Event> find(String kind) {
        return lines("events.log")
                .filter(line -> line.startsWith(kind + "\t"))
                .map(Event::parse)
                .findFirst();
    }

    /** Omits a line that the process is still writing. */
    private Stream<String> lines(String file) {
        try {
            String text = new String(Files.readAllBytes(folder.resolve(file)), UTF_8);
            return text.substring(0, text.lastIndexOf('\n') + 1).lines();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
