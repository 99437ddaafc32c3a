package io.distlock.benchmarks.services.driver;

import io.distlock.benchmarks.measure.Route;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The connections between services, databases and Seata's server: direct, or through proxies that delay each request. Confined to one thread. */
final class Network implements AutoCloseable {

    private final Duration latency;
    private final List<Route> routes = new ArrayList<>();

    /** The proxies read it. */
    private volatile Duration current;

    /** @param latency the round-trip time to add; zero for direct connections */
    Network(Duration latency) {
        this.latency = latency;
        this.current = latency;
    }

    static String title(Duration latency) {
        return latency.isZero() ? "loopback" : "+" + latency.toMillis() + " ms";
    }

    Duration latency() {
        return latency;
    }

    /** Returns the port through which clients reach a server. */
    int routeTo(int port) throws IOException {
        if (latency.isZero()) {
            return port;
        }
        Route route = Route.proxied(port, () -> current);
        routes.add(route);
        return route.port();
    }

    /** Changes the delay of the proxies, if there are any. */
    void delay(Duration delay) {
        current = delay;
    }

    @Override
    public void close() {
        routes.forEach(Route::close);
    }
}
