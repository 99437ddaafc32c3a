package io.distlock.txn.autoconfigure.http.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

class RegisteredInstancesTests {

    private final AtomicLong nanoTime = new AtomicLong();
    private final Registry registry = new Registry();
    private final RegisteredInstances instances = new RegisteredInstances(() -> List.of(registry), nanoTime::get);

    @Test
    void listIsReadAgainWhenItHasExpired() {
        assertThat(instances.of("stock")).containsExactly(URI.create("http://stock-1:8080"));
        assertThat(instances.of("stock")).containsExactly(URI.create("http://stock-1:8080"));

        nanoTime.addAndGet(RegisteredInstances.MAX_AGE.toNanos());

        assertThat(instances.of("stock")).containsExactly(URI.create("http://stock-2:8080"));
    }

    @Test
    void lastListOutlivesAnOutageWithoutAQueryForEachRequest() {
        List<URI> last = instances.of("stock");
        registry.isDown = true;

        nanoTime.addAndGet(RegisteredInstances.MAX_AGE.toNanos());

        assertThat(instances.of("stock")).isEqualTo(last);
        assertThat(instances.of("stock")).isEqualTo(last);
        assertThat(registry.queries).isEqualTo(2);
    }

    private static final class Registry implements DiscoveryClient {

        int queries;
        boolean isDown;

        @Override
        public List<ServiceInstance> getInstances(String service) {
            queries++;
            if (isDown) {
                throw new IllegalStateException("The registry is down");
            }
            return List.of(new DefaultServiceInstance("id", service, service + "-" + queries, 8080, false));
        }

        @Override
        public String description() {
            return "lists another instance for each query";
        }

        @Override
        public List<String> getServices() {
            return List.of();
        }
    }
}
