package io.distlock.txn.autoconfigure.http.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import java.net.URI;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

class RegisteredInstancesTests {

    @ParameterizedTest
    @CsvSource({"STOCK, stock", "stockservice, StockService"})
    void listedNameIsFoundInAnyCase(String listed, String registered) {
        DiscoveryClient registry = new ExactRegistry(registered);
        try (RegisteredInstances instances =
                new RegisteredInstances(() -> List.of(registry), List.of(), System::nanoTime)) {
            await().atMost(TestTimeout.LIMIT).untilAsserted(() -> assertThat(instances.of(listed))
                    .containsExactly(URI.create("http://127.0.0.1:8081")));
            assertThat(instances.of("other")).isEmpty();
        }
    }

    /** Commands to a URL without a port wait for this lookup, up to once per second. */
    @Test
    void hostWithADomainDoesNotListAllServices() {
        ExactRegistry registry = new ExactRegistry("stock");
        try (RegisteredInstances instances =
                new RegisteredInstances(() -> List.of(registry), List.of(), System::nanoTime)) {
            assertThat(instances.of("stock.example.test")).isEmpty();
        }

        assertThat(registry.listings()).hasValue(0);
    }

    private record ExactRegistry(String name, AtomicInteger listings) implements DiscoveryClient {

        ExactRegistry(String name) {
            this(name, new AtomicInteger());
        }

        @Override
        public String description() {
            return "compares names exactly";
        }

        @Override
        public List<ServiceInstance> getInstances(String service) {
            return name.equals(service)
                    ? List.of(new DefaultServiceInstance("1", name, "127.0.0.1", 8081, false))
                    : List.of();
        }

        @Override
        public List<String> getServices() {
            listings.incrementAndGet();
            return List.of(name);
        }
    }
}
