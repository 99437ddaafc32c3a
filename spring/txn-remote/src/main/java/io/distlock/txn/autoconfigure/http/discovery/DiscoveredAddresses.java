package io.distlock.txn.autoconfigure.http.discovery;

import io.distlock.txn.autoconfigure.http.CachedAddresses;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.util.List;
import java.util.Optional;
import org.springframework.cloud.client.ServiceInstance;

/** Rotates through the registered instances of a service. Thread-safe. */
record DiscoveredAddresses(RegisteredInstances registry) implements CachedAddresses {

    @Override
    public URI of(String target, URI base) {
        return registry.instancesOf(base)
                .flatMap(KnownInstances::next)
                .map(instance -> address(instance, base))
                .orElse(base);
    }

    @Override
    public List<URI> all(URI base) {
        Optional<KnownInstances> known = registry.instancesOf(base);
        known.ifPresent(KnownInstances::refreshEarly);
        return known.map(KnownInstances::all).orElse(List.of()).stream()
                .map(instance -> address(instance, base))
                .toList();
    }

    @Override
    public void unreachable(URI base, URI address) {
        registry.instancesOf(base)
                .ifPresent(known ->
                        known.unreachable(instance -> address(instance, base).equals(address)));
    }

    @Override
    public void unfinished(URI base) {
        registry.instancesOf(base).ifPresent(KnownInstances::refreshEarly);
    }

    /** Never without TLS if it was asked for. */
    private static URI address(ServiceInstance instance, URI base) {
        String scheme = instance.isSecure() ? "https" : base.getScheme();
        try {
            // The constructors of URI would encode the path a second time.
            return new URL(scheme, instance.getHost(), instance.getPort(), base.getRawPath()).toURI();
        } catch (MalformedURLException | URISyntaxException e) {
            throw new IllegalArgumentException("The registry lists an invalid address for " + base, e);
        }
    }
}
