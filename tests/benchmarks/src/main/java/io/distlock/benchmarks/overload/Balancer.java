package io.distlock.benchmarks.overload;

import io.distlock.txn.autoconfigure.http.TargetAddresses;
import io.distlock.txn.autoconfigure.http.TargetInstances;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/** Sends each call and each command to a random instance of a service. Thread-safe. */
record Balancer(Map<String, List<Integer>> ports) implements TargetInstances, TargetAddresses {

    URI choose(String service) {
        List<URI> instances = of(service);
        return instances.get(ThreadLocalRandom.current().nextInt(instances.size()));
    }

    @Override
    public List<URI> of(String service) {
        return ports.getOrDefault(service, List.of()).stream()
                .map(port -> URI.create("http://127.0.0.1:" + port))
                .toList();
    }

    @Override
    public URI of(String service, URI configured) {
        return choose(service);
    }
}
