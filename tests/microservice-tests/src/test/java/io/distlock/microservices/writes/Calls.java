package io.distlock.microservices.writes;

import com.alibaba.csp.sentinel.annotation.SentinelResource;
import io.github.resilience4j.circuitbreaker.annotation.CircuitBreaker;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.web.client.RestClient;

/** Calls the {@link Handlers} of another service. */
class Calls {

    /** The name of Sentinel's resource and of Resilience4j's breaker. */
    static final String GUARD = "deduct";

    private final RestClient client;
    private final DiscoveryClient registry;

    Calls(RestClient.Builder builder, DiscoveryClient registry) {
        this.client = builder.build();
        this.registry = registry;
    }

    public void call(String service, String path) {
        client.post().uri("http://" + service + path).retrieve().toBodilessEntity();
    }

    public void withUnmanagedClient(String service, String path) {
        RestClient.create()
                .post()
                .uri(registry.getInstances(service).get(0).getUri() + path)
                .retrieve()
                .toBodilessEntity();
    }

    @SentinelResource(value = GUARD, fallback = "fallback")
    public void withSentinel(String service, String path) {
        call(service, path);
    }

    @CircuitBreaker(name = GUARD, fallbackMethod = "fallback")
    public void withResilience4j(String service, String path) {
        call(service, path);
    }

    public void fallback(String service, String path, Throwable cause) {}
}
