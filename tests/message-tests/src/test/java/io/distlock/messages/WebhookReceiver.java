package io.distlock.messages;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** An HTTP server outside the transactions that records each request to {@code /service/topic/order}. Thread-safe. */
final class WebhookReceiver implements AutoCloseable {

    private final List<String> accepted = new CopyOnWriteArrayList<>();
    private final List<String> rejected = new CopyOnWriteArrayList<>();
    private final HttpServer server;
    private volatile boolean available = true;

    WebhookReceiver() {
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.createContext("/", this::receive);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    void setAvailable(boolean available) {
        this.available = available;
    }

    /** Returns {@code service/topic} for each successful request about this order. */
    List<String> accepted(String order) {
        return senders(accepted, order);
    }

    /** Returns {@code service/topic} for each request about this order during an outage. */
    List<String> rejected(String order) {
        return senders(rejected, order);
    }

    @Override
    public void close() {
        server.stop(0);
    }

    private void receive(HttpExchange exchange) throws IOException {
        try (exchange) {
            boolean accepts = available;
            (accepts ? accepted : rejected).add(exchange.getRequestURI().getPath());
            exchange.sendResponseHeaders(accepts ? 204 : 500, -1);
        }
    }

    private static List<String> senders(List<String> paths, String order) {
        return paths.stream()
                .filter(path -> path.endsWith("/" + order))
                .map(path -> path.substring(1, path.lastIndexOf('/')))
                .toList();
    }
}
