package io.distlock.boot3tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import com.jayway.jsonpath.JsonPath;
import io.distlock.boot3.redis.Boot3RedisAutoConfiguration;
import io.distlock.boot3tests.locks.LockApplication;
import io.distlock.boot3tests.locks.LockApplication.Work;
import io.distlock.devservers.FreePorts;
import io.distlock.devservers.PostgresServer;
import io.distlock.devservers.RedisOptions;
import io.distlock.devservers.RedisServer;
import io.distlock.devservers.RedisServers;
import io.distlock.devservers.TestTimeout;
import io.distlock.devservers.ZooKeeperServer;
import io.distlock.diagnostics.catalog.ConfigProblem;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockNotAcquiredException;
import io.distlock.lock.LockRequest;
import io.distlock.lock.autoconfigure.DistlockAutoConfiguration;
import io.distlock.lock.autoconfigure.redis.DistlockRedisAutoConfiguration;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.micrometer.core.instrument.MeterRegistry;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.Mockito;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.data.redis.RedisAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.data.redis.connection.RedisConnectionFactory;

/** The lock and consensus starters with real servers. */
@ExtendWith(OutputCaptureExtension.class)
class LocksIT {

    private static final Resources resources = new Resources();
    private static final Http http = new Http(FreePorts.next());

    private static RedisServer redis;
    private static ConfigurableApplicationContext context;
    private static Work work;

    @BeforeAll
    static void start() {
        redis = resources.add(RedisServer.start());
        RedisServers nodes =
                resources.add(RedisServers.start(3, RedisOptions.defaults().withAppendOnly()));
        context = resources.run(
                LockApplication.class,
                "server.port=" + http.port(),
                "distlock.txn.enabled=false",
                "distlock.store=redis",
                "distlock.redis.command-timeout=30s",
                "distlock.zookeeper.command-timeout=30s",
                "distlock.consensus.command-timeout=10s",
                "spring.jackson.property-naming-strategy=SNAKE_CASE",
                "spring.data.redis.url=" + redis.uri(),
                "spring.datasource.url=" + resources.add(PostgresServer.start()).jdbcUrl(),
                "distlock.zookeeper.connect-string="
                        + resources.add(ZooKeeperServer.start()).connectString(),
                "distlock.consensus.group=locks",
                "distlock.consensus.bootstrap=true",
                "distlock.consensus.nodes.a.url=" + nodes.node(0).uri(),
                "distlock.consensus.nodes.b.url=" + nodes.node(1).uri(),
                "distlock.consensus.nodes.c.url=" + nodes.node(2).uri());
        work = context.getBean(Work.class);
    }

    @AfterAll
    static void stop() throws Exception {
        resources.closeAll();
    }

    @ParameterizedTest
    @ValueSource(strings = {"redis", "zookeeper", "jdbc", "quorum"})
    void annotationHoldsTheLockInItsStore(String store) {
        BiConsumer<String, Runnable> method = Map.<String, BiConsumer<String, Runnable>>of(
                        "redis", work::redis, "zookeeper", work::zookeeper, "jdbc", work::jdbc, "quorum", work::quorum)
                .get(store);
        String lock = "/actuator/locks/%s/a?store=%s".formatted(store, store);

        method.accept("a", () -> {
            assertThat(CompletableFuture.runAsync(() -> method.accept("a", () -> {})))
                    .failsWithin(TestTimeout.LIMIT)
                    .withThrowableThat()
                    .withCauseInstanceOf(LockNotAcquiredException.class);
            assertThat(http.getLater(lock).join().body()).contains("\"lastToken\"");
        });

        Awaitility.await().atMost(TestTimeout.LIMIT).untilAsserted(() -> assertThatNoException()
                .isThrownBy(() -> method.accept("a", () -> {})));
    }

    @Test
    void healthShowsStoresAndNodes() {
        Awaitility.await().atMost(TestTimeout.LIMIT).untilAsserted(() -> {
            String health = http.get("/actuator/health").body();

            assertThat(JsonPath.<List<String>>read(health, "components.distlock.components.*.status"))
                    .containsExactly("UP", "UP", "UP", "UP");
            assertThat(JsonPath.<List<String>>read(health, "components.consensus.components.*.status"))
                    .containsExactly("UP", "UP", "UP");
            assertThat(JsonPath.<Integer>read(
                            http.get("/actuator/health/distlock/redis").body(), "details.waiters"))
                    .isZero();
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"locks", "locks?scope=cluster&store=redis", "locks?scope=recent", "consensus", "distlock"})
    void endpointResponds(String path) throws Exception {
        HttpResponse<String> response = http.get("/actuator/" + path);

        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    @Test
    void metersCountAcquisitions() {
        work.redis("metered", () -> {});

        assertThat(context.getBean(MeterRegistry.class).getMeters())
                .extracting(meter -> meter.getId().getName())
                .contains("distlock.acquire", "distlock.held", "distlock.build.info")
                .anyMatch(name -> name.startsWith("distlock.consensus."));
    }

    @Test
    void storeUsesTheCircuitBreakersOfTheApplication() {
        work.redis("guarded", () -> {});

        assertThat(context.getBean(CircuitBreakerRegistry.class).find("distlock-redis"))
                .isPresent();
    }

    @Test
    void shedLockRunsAJobOnce() {
        List<String> runs = new ArrayList<>();

        work.report(() -> runs.add("first"));
        work.report(() -> runs.add("second"));

        assertThat(runs).containsExactly("first");
    }

    @Test
    void missingLockRegistryIsReported(CapturedOutput output) {
        assertThat(output).contains(ConfigProblem.LOCK_REGISTRY_UNSUPPORTED.tag());
    }

    @Test
    void connectionDetailsLocateTheServerOfAnUnknownFactory() {
        redisLocks()
                .withPropertyValues("spring.data.redis.url=" + redis.uri() + "/3")
                .withBean(RedisConnectionFactory.class, () -> Mockito.mock(RedisConnectionFactory.class))
                .run(other -> assertLockIsInDatabase(other.getBean(LockManager.class), 3));
    }

    @Test
    void redisson3LocatesItsServer() {
        Config config = new Config();
        config.setLazyInitialization(true)
                .useSingleServer()
                .setAddress(redis.uri())
                .setDatabase(5);
        RedissonClient client = Redisson.create(config);
        try {
            redisLocks()
                    .withBean(
                            RedisConnectionFactory.class,
                            () -> Mockito.mock(
                                    RedissonFactory.class,
                                    Mockito.withSettings().useConstructor(client)))
                    .run(other -> assertLockIsInDatabase(other.getBean(LockManager.class), 5));
        } finally {
            client.shutdown();
        }
    }

    private static ApplicationContextRunner redisLocks() {
        return new ApplicationContextRunner()
                .withPropertyValues("distlock.redis.command-timeout=30s")
                .withConfiguration(AutoConfigurations.of(
                        RedisAutoConfiguration.class,
                        DistlockAutoConfiguration.class,
                        DistlockRedisAutoConfiguration.class,
                        Boot3RedisAutoConfiguration.class));
    }

    private static void assertLockIsInDatabase(LockManager locks, int database) {
        try (LockHandle lock = locks.acquire(LockRequest.of("located").withWaitTime(TestTimeout.LIMIT))) {
            assertThat(redis.command("INFO", "keyspace")).contains("db" + database + ":");
        }
    }

    /** Has the field of Redisson's connection factory. */
    abstract static class RedissonFactory implements RedisConnectionFactory {

        final RedissonClient redisson;

        RedissonFactory(RedissonClient redisson) {
            this.redisson = redisson;
        }
    }
}
