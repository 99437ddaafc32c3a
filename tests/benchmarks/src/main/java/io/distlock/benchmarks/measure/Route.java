package io.distlock.benchmarks.measure;

import java.io.IOException;
import java.time.Duration;
import java.util.function.Supplier;

/** The way from clients to a server on 127.0.0.1: direct, or through a proxy that adds round-trip time. */
public interface Route extends AutoCloseable {

    /** Opens a route; with a latency of zero, clients connect to the server itself. */
    static Route to(int serverPort, Duration latency) throws IOException {
        if (latency.isNegative()) {
            throw new IllegalArgumentException("Latency must not be negative, but is " + latency);
        }
        return latency.isZero() ? () -> serverPort : proxied(serverPort, () -> latency);
    }

    /** Opens a route through a proxy, whose latency can change. */
    static Route proxied(int serverPort, Supplier<Duration> latency) throws IOException {
        return LatencyProxy.start(serverPort, latency);
    }

    /** The port on 127.0.0.1 that clients connect to. */
    int port();

    @Override
    default void close() {}
}
