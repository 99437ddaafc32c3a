package io.distlock.defaults;

import static io.distlock.defaults.Feature.ACTUATOR;
import static io.distlock.defaults.Feature.LOCAL_STOCK;
import static io.distlock.defaults.Feature.NETTY;
import static io.distlock.defaults.Feature.REACTIVE_LOCKS;
import static io.distlock.defaults.Feature.REDIS_LOCKS;
import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.RedisNode;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** One WebFlux service on Netty, with locks and transactions. */
class NettyIT {

    @Test
    void webFluxServiceHasTransactionsLocksEndpointsAndTheConsole() throws IOException {
        try (RedisNode redis = RedisNode.start();
                Deployment deployment = new Deployment("netty")) {
            deployment.define("redis.port", redis.port());
            Service order = deployment.start("order", NETTY, ACTUATOR, REDIS_LOCKS, REACTIVE_LOCKS, LOCAL_STOCK);
            Script script = new Script(deployment);

            assertThat(script.send("local").transaction()).containsEntry("order.server", "NettyWebServer");
            script.assertRows("order", "local", "local-plain", "local-plain", "local-committed", "local-committed");
            script.assertReactiveLock("redis");
            script.assertEndpoints("order");
            assertThat(order.problems()).isEmpty();
        }
    }
}
