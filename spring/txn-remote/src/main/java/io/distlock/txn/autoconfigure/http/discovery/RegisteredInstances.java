package io.distlock.txn.autoconfigure.http.discovery;

import io.distlock.concurrent.BoundedExecutor;
import io.distlock.concurrent.DaemonThreads;
import io.distlock.txn.autoconfigure.http.TargetInstances;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.SmartLifecycle;

/**
 * The cache of the service registry, for requests and commands. It reads the instances of the targets in the background from startup on, so
 * they are known when the registry fails or hangs. Thread-safe.
 */
final class RegisteredInstances implements TargetInstances, SmartLifecycle, AutoCloseable {

    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(10);

    private final Supplier<List<DiscoveryClient>> clients;
    private final List<URI> configured;
    private final LongSupplier nanoTime;
    private final Map<String, KnownInstances> services = new ConcurrentHashMap<>();
    private final ThreadFactory threads = DaemonThreads.numbered("distlock-txn-discovery-");
    private final ExecutorService lookups =
            BoundedExecutor.onDemand(threads, REFRESH_INTERVAL); // bounded for each service
    private volatile @Nullable ScheduledExecutorService timer;

    /** @param configured the base addresses of all targets */
    RegisteredInstances(Supplier<List<DiscoveryClient>> clients, List<URI> configured, LongSupplier nanoTime) {
        this.clients = clients;
        this.configured = configured;
        this.nanoTime = nanoTime;
    }

    @Override
    public List<URI> of(String service) {
        return known(service).all().stream().flatMap(RegisteredInstances::uri).toList();
    }

    /** Empty for an address with a port, which identifies one server. Otherwise, the host is the service name. */
    Optional<KnownInstances> instancesOf(URI base) {
        return base.getPort() >= 0 ? Optional.empty() : Optional.of(known(base.getHost()));
    }

    @Override
    public void start() {
        ScheduledExecutorService started = Executors.newSingleThreadScheduledExecutor(threads);
        timer = started;
        started.execute(() -> refreshAll(started, Duration.ZERO));
        var unused = started.scheduleWithFixedDelay(
                () -> refreshAll(started, REFRESH_INTERVAL), 0, REFRESH_INTERVAL.toSeconds(), TimeUnit.SECONDS);
    }

    /** Spreads the lookups over a period, so that they can share a thread. */
    private void refreshAll(ScheduledExecutorService scheduler, Duration period) {
        configured.forEach(this::instancesOf);
        List<KnownInstances> all = List.copyOf(services.values()); // includes independent services
        for (int i = 0; i < all.size(); i++) {
            var unused = scheduler.schedule(
                    all.get(i)::refresh, period.toNanos() * (i + 1) / all.size(), TimeUnit.NANOSECONDS);
        }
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

    private KnownInstances known(String service) {
        return services.computeIfAbsent(
                service, name -> new KnownInstances(name, () -> lookUp(name), lookups, nanoTime));
    }

    /** Calls match a name in any case, so their commands must find it too. Most registries compare names exactly. */
    private List<ServiceInstance> lookUp(String service) {
        List<ServiceInstance> exact = lookUpExactly(service);
        // A host with a domain is rarely registered, and its commands would keep waiting for the list of all services.
        if (!exact.isEmpty() || service.contains(".")) {
            return exact;
        }
        return Stream.concat(
                        Stream.of(service.toLowerCase(Locale.ROOT)),
                        clients.get().stream().flatMap(RegisteredInstances::names))
                .filter(name -> name.equalsIgnoreCase(service) && !name.equals(service))
                .map(this::lookUpExactly)
                .filter(instances -> !instances.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    /** A client may be allowed to read single services only. */
    private static Stream<String> names(DiscoveryClient client) {
        try {
            return client.getServices().stream();
        } catch (RuntimeException notListable) {
            return Stream.empty();
        }
    }

    /** Returns the instances of the first client that has any. */
    private List<ServiceInstance> lookUpExactly(String service) {
        return clients.get().stream()
                .map(client -> client.getInstances(service))
                .filter(instances -> !instances.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    /** No request can go to a malformed address, and it must not fail requests to others. */
    private static Stream<URI> uri(ServiceInstance instance) {
        try {
            return Stream.ofNullable(instance.getUri());
        } catch (IllegalArgumentException malformed) {
            return Stream.empty();
        }
    }
}
