package io.distlock.txn.autoconfigure.http.discovery;

import io.distlock.txn.autoconfigure.http.TargetInstances;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/**
 * Caches the instances of services, because requests to third parties are compared with them. One caller at a time refreshes an expired
 * list, and the last list stays in use while the registry fails. Thread-safe.
 */
final class RegisteredInstances implements TargetInstances {

    static final Duration MAX_AGE = Duration.ofSeconds(30);

    private static final Log logger = LogFactory.getLog(RegisteredInstances.class);

    private final Supplier<List<DiscoveryClient>> clients;
    private final LongSupplier nanoTime;
    private final Map<String, Listing> listings = new ConcurrentHashMap<>();

    RegisteredInstances(Supplier<List<DiscoveryClient>> clients, LongSupplier nanoTime) {
        this.clients = clients;
        this.nanoTime = nanoTime;
    }

    @Override
    public List<URI> of(String service) {
        long now = nanoTime.getAsLong();
        Listing last = listings.get(service);
        if (last != null
                && (now - last.readNanos() < MAX_AGE.toNanos()
                        || !listings.replace(service, last, new Listing(last.addresses(), now)))) {
            return last.addresses();
        }
        List<URI> addresses = read(service, last == null ? List.of() : last.addresses());
        listings.put(service, new Listing(addresses, nanoTime.getAsLong()));
        return addresses;
    }

    private List<URI> read(String service, List<URI> last) {
        try {
            return clients.get().stream()
                    .map(client -> client.getInstances(service))
                    .filter(instances -> !instances.isEmpty())
                    .findFirst()
                    .orElse(List.of())
                    .stream()
                    .map(ServiceInstance::getUri)
                    .toList();
        } catch (RuntimeException e) {
            logger.debug("Cannot list the instances of service '%s'".formatted(service), e);
            return last;
        }
    }

    private record Listing(List<URI> addresses, long readNanos) {}
}
