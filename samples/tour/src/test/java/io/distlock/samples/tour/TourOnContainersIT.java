package io.distlock.samples.tour;

import org.junit.jupiter.api.Tag;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.testcontainers.containers.GenericContainer;

/** Needs a Docker engine. The service connections replace the addresses in {@code application.yml}, including that of the decision log. */
@Tag("containers")
@Import(TourOnContainersIT.Containers.class)
class TourOnContainersIT extends AbstractTourIT {

    @TestConfiguration(proxyBeanMethods = false)
    static class Containers {

        @Bean
        @ServiceConnection("redis")
        GenericContainer<?> redis() {
            return new GenericContainer<>("redis:8")
                    .withCommand("redis-server --appendonly yes --appendfsync always")
                    .withExposedPorts(6379);
        }

        @Bean
        @ServiceConnection("zookeeper")
        GenericContainer<?> zooKeeper() {
            return new GenericContainer<>("zookeeper:3.9").withExposedPorts(2181);
        }
    }
}
