package io.distlock.txn.autoconfigure.http.discovery;

import static io.distlock.txn.autoconfigure.http.FixedDiscovery.instance;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.advice.DistributedTransactionAdviceAutoConfiguration;
import io.distlock.txn.autoconfigure.http.FixedDiscovery;
import io.distlock.txn.autoconfigure.http.HttpBranchAutoConfiguration;
import io.distlock.txn.autoconfigure.http.TargetAddresses;
import io.distlock.txn.autoconfigure.http.TargetInstances;
import java.net.URI;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.discovery.DiscoveryClient;

class RegistryOutageTests {

    private static final URI STOCK = URI.create("http://stock");
    private static final URI INSTANCE = URI.create("http://127.0.0.1:8081");

    private final AtomicInteger lookups = new AtomicInteger();

    /** The registry responds once and is down from then on. */
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    DistributedTransactionAutoConfiguration.class,
                    DistributedTransactionAdviceAutoConfiguration.class,
                    HttpBranchAutoConfiguration.class,
                    HttpBranchDiscoveryAutoConfiguration.class))
            .withBean(
                    DiscoveryClient.class,
                    () -> new FixedDiscovery("stock", () -> {
                        if (lookups.incrementAndGet() > 1) {
                            throw new IllegalStateException("The registry is down");
                        }
                        return List.of(instance("127.0.0.1", 8081, false));
                    }))
            .withPropertyValues(
                    "distlock.txn.log.type=memory",
                    "distlock.txn.log.memory.allowed=true",
                    "spring.application.name=shop",
                    "distlock.txn.http.enabled=true",
                    "distlock.txn.http.services=stock",
                    "distlock.txn.http.secret=0123456789abcdef0123456789abcdef");

    @Test
    void commandsNeedNoRegistryRequest() {
        runner.run(context -> {
            for (int i = 0; i < 1000; i++) {
                assertThat(context.getBean(TargetAddresses.class).of("stock", STOCK))
                        .isEqualTo(INSTANCE);
            }

            assertThat(lookups).hasValueLessThan(1000);
        });
    }

    @Test
    void requestsAndCommandsShareTheLastKnownInstances() {
        runner.run(context -> {
            context.getBean(TargetAddresses.class).of("stock", STOCK);

            assertThat(context.getBean(TargetInstances.class).of("stock")).containsExactly(INSTANCE);
        });
    }

    @Test
    void instancesAreReadInTheBackgroundWithAddressesOfTheApplication() {
        runner.withBean(TargetAddresses.class, () -> (target, base) -> base).run(context -> {
            await().atMost(TestTimeout.LIMIT).until(() -> lookups.get() > 0);

            assertThat(context.getBean(TargetInstances.class).of("stock")).containsExactly(INSTANCE);
        });
    }

    @Test
    void instancesAreKnownBeforeTheFirstCommand() {
        runner.run(context -> {
            await().atMost(TestTimeout.LIMIT).until(() -> lookups.get() > 0);

            assertThat(context.getBean(TargetAddresses.class).of("stock", STOCK))
                    .isEqualTo(INSTANCE);
        });
    }
}
