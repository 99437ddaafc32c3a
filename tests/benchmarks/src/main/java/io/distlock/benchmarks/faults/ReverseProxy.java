package io.distlock.benchmarks.faults;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.distlock.devservers.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** An HTTP load balancer that sends each request to a random instance, and never retries one. Thread-safe. */
final class ReverseProxy implements AutoCloseable {

    private static final int BAD_GATEWAY = 502;
    private static final Set<String> CONNECTION_HEADERS = Set.of(
            "connection", "content-length", "host", "http2-settings", "keep-alive", "transfer-encoding", "upgrade");

    private final HttpServer server;
    private final Consumer<HttpResponse<?>> beforeResponse;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<Integer> ports = new ArrayList<>(); // guarded by this
    private final Map<Integer, Integer> requestsByPort = new HashMap<>(); // guarded by this

    /** Starts a balancer that passes each response to the listener before forwarding it. */
    ReverseProxy(Consumer<HttpResponse<?>> beforeResponse) throws IOException {
        System.setProperty("sun.net.httpserver.nodelay", "true"); // Nagle's algorithm adds 40 ms to a response
        this.beforeResponse = beforeResponse;
        this.server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next()), 0);
        server.createContext("/", this::handle);
        server.setExecutor(threads);
        server.start();
    }

    String url() {
        return urlOf(server.getAddress().getPort());
    }

    synchronized void add(int port) {
        ports.add(port);
    }

    /** Sends no further requests to an instance. Running requests continue. */
    synchronized void remove(int port) {
        ports.remove(Integer.valueOf(port));
    }

    synchronized boolean isIdle(int port) {
        return requestsByPort.getOrDefault(port, 0) == 0;
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }

    private void handle(HttpExchange exchange) throws IOException {
        int port = beginRequest();
        try {
            HttpResponse<byte[]> response = http.send(request(exchange, port), HttpResponse.BodyHandlers.ofByteArray());
            beforeResponse.accept(response);
            respond(exchange, response);
        } catch (IOException e) {
            exchange.sendResponseHeaders(BAD_GATEWAY, -1);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            exchange.close();
            endRequest(port);
        }
    }

    private synchronized int beginRequest() {
        int port = ports.get(ThreadLocalRandom.current().nextInt(ports.size()));
        requestsByPort.merge(port, 1, Integer::sum);
        return port;
    }

    private synchronized void endRequest(int port) {
        requestsByPort.merge(port, -1, Integer::sum);
    }

    private static HttpRequest request(HttpExchange exchange, int port) throws IOException {
        byte[] body = exchange.getRequestBody().readAllBytes();
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(urlOf(port) + exchange.getRequestURI()))
                .method(exchange.getRequestMethod(), HttpRequest.BodyPublishers.ofByteArray(body));
        copyHeaders(exchange.getRequestHeaders(), request::header);
        return request.build();
    }

    private static void respond(HttpExchange exchange, HttpResponse<byte[]> response) throws IOException {
        byte[] body = response.body();
        copyHeaders(response.headers().map(), exchange.getResponseHeaders()::add);
        exchange.sendResponseHeaders(response.statusCode(), body.length == 0 ? -1 : body.length);
        if (body.length > 0) {
            exchange.getResponseBody().write(body);
        }
    }

    private static void copyHeaders(Map<String, List<String>> headers, BiConsumer<String, String> target) {
        headers.forEach((name, values) -> {
            if (!CONNECTION_HEADERS.contains(name.toLowerCase(Locale.ROOT))) {
                values.forEach(value -> target.accept(name, value));
            }
        });
    }

    private static String urlOf(int port) {
        return "http://127.0.0.1:" + port;
    }
}
