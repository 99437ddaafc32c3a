package io.distlock.txn.autoconfigure.http.discovery;

import io.distlock.txn.autoconfigure.http.CachedAddresses;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.SmartLifecycle;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/**
 * Rotates through the instances of a service. As for a load balancer, the host of an address is the service name, and an address with a port
 * identifies one server. The instances are read in the background from startup on, so they are known when the registry fails.
 * Thread-safe.
 */
final class DiscoveredAddresses implements CachedAddresses, SmartLifecycle, AutoCloseable {

    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(10);

    private final Supplier<List<DiscoveryClient>> clients;
    private final List<URI> configured;
    private final LongSupplier nanoTime;
    private final Map<String, KnownInstances> services = new ConcurrentHashMap<>();
    private final CustomizableThreadFactory threads = new CustomizableThreadFactory("distlock-txn-discovery-");
    private final ExecutorService lookups = Executors.newCachedThreadPool(threads); // at most one for each service
    private volatile @Nullable ScheduledExecutorService timer;

    /** @param configured the base addresses of all targets */
    DiscoveredAddresses(Supplier<List<DiscoveryClient>> clients, List<URI> configured, LongSupplier nanoTime) {
        this.clients = clients;
        this.configured = configured;
        this.nanoTime = nanoTime;
        threads.setDaemon(true);
    }

    @Override
    public URI of(String target, URI base) {
        return instancesOf(base)
                .flatMap(KnownInstances::next)
                .map(instance -> address(instance, base))
                .orElse(base);
    }

    @Override
    public void unreachable(URI base, URI address) {
        instancesOf(base)
                .ifPresent(known ->
                        known.unreachable(instance -> address(instance, base).equals(address)));
    }

    @Override
    public void start() {
        ScheduledExecutorService started = Executors.newSingleThreadScheduledExecutor(threads);
        timer = started;
        var unused = started.scheduleWithFixedDelay(
                () -> configured.forEach(base -> instancesOf(base).ifPresent(KnownInstances::refresh)),
                0,
                REFRESH_INTERVAL.toSeconds(),
                TimeUnit.SECONDS);
    }

    @Override
    public void stop() {
        ScheduledExecutorService started = timer;
        timer = null;
        if (started != null) {
            started.shutdownNow();
        }
    }

    @Override
    public boolean isRunning() {
        return timer != null;
    }

    @Override
    public void close() {
        stop();
        lookups.shutdownNow();
    }

    private Optional<KnownInstances> instancesOf(URI base) {
        return base.getPort() >= 0
                ? Optional.empty()
                : Optional.of(services.computeIfAbsent(
                        base.getHost(), name -> new KnownInstances(name, () -> lookUp(name), lookups, nanoTime)));
    }

    /** Returns the instances of the first client that has any. */
    private List<ServiceInstance> lookUp(String service) {
        return clients.get().stream()
                .map(client -> client.getInstances(service))
                .filter(instances -> !instances.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    /** Never without TLS if it was asked for. */
    private static URI address(ServiceInstance instance, URI base) {
        String scheme = instance.isSecure() ? "https" : base.getScheme();
        return URI.create(scheme + "://" + host(instance) + ":" + instance.getPort() + base.getRawPath());
    }

    private static String host(ServiceInstance instance) {
        String host = instance.getHost();
        return host.indexOf(':') >= 0 && !host.startsWith("[") ? "[" + host + "]" : host;
    }
}
