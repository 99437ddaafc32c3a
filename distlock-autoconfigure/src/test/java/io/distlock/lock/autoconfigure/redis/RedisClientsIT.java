package io.distlock.lock.autoconfigure.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.RedisNode;
import io.distlock.devservers.RedisOptions;
import io.distlock.devservers.RedisSentinels;
import io.distlock.devservers.RedisServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import io.distlock.lock.autoconfigure.DistlockAutoConfiguration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.data.redis.connection.ReactiveRedisConnectionFactory;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/** Applications with another client than one connection factory of Lettuce, on a real server that wants a password. */
class RedisClientsIT {

    private static final LockRequest JOB = LockRequest.of("job", "a");

    private static RedisServer redis;

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    DataRedisAutoConfiguration.class,
                    DistlockAutoConfiguration.class,
                    DistlockRedisAutoConfiguration.class))
            .withPropertyValues("distlock.wait-time=1m"); // for a first connection on a machine that is busy

    private final ApplicationContextRunner settings = runner.withPropertyValues(
            "spring.data.redis.host=" + redis.host(),
            "spring.data.redis.port=" + redis.port(),
            "spring.data.redis.password=secret");

    @BeforeAll
    static void start() {
        redis = RedisServer.start(RedisOptions.defaults().withPassword("secret"));
    }

    @AfterAll
    static void stop() {
        redis.close();
    }

    @Test
    void jedis() {
        assertLocked(settings.withPropertyValues("spring.data.redis.client-type=jedis")
                .withInitializer(context -> context.addBeanFactoryPostProcessor(
                        beans -> assertThat(beans.getBeanNamesForType(JedisConnectionFactory.class))
                                .hasSize(1))));
    }

    @Test
    void severalConnectionFactories() {
        assertLocked(settings.withBean("cache", LettuceConnectionFactory.class, () -> elsewhere())
                .withBean("sessions", LettuceConnectionFactory.class, () -> elsewhere()));
    }

    @Test
    void reactiveConnectionFactory() {
        RedisStandaloneConfiguration server = new RedisStandaloneConfiguration(redis.host(), redis.port());
        server.setPassword("secret");

        assertLocked(runner.withBean(
                "reactive", ReactiveRedisConnectionFactory.class, () -> new LettuceConnectionFactory(server)));
    }

    @Test
    void lettuceAndJedisFollowAPlannedFailover() {
        try (RedisSentinels group =
                RedisSentinels.start(1, RedisOptions.defaults().withPassword("secret"))) {
            RedisNode sentinel = group.sentinels().get(0);
            RedisNode former = group.keepMasterWritable();
            sentinel.command("ACL", "SETUSER", "watcher", "on", ">other", "+@all", "allchannels");
            sentinel.command("ACL", "SETUSER", "default", "-subscribe");
            ApplicationContextRunner application = runner.withPropertyValues(
                    "spring.data.redis.password=secret",
                    "spring.data.redis.sentinel.master=" + RedisSentinels.MASTER_NAME,
                    "spring.data.redis.sentinel.nodes=" + group.addresses(),
                    "spring.data.redis.sentinel.username=watcher",
                    "spring.data.redis.sentinel.password=other");

            application.run(lettuce -> application
                    .withPropertyValues("spring.data.redis.client-type=jedis")
                    .run(jedis -> {
                        List<LockManager> managers =
                                List.of(lettuce.getBean(LockManager.class), jedis.getBean(LockManager.class));
                        managers.forEach(locks -> awaitLockOn(former, locks));

                        RedisNode next = group.failOver(sentinel);

                        managers.forEach(locks -> awaitLockOn(next, locks));
                    }));
        }
    }

    private static void awaitLockOn(RedisNode server, LockManager locks) {
        await().atMost(TestTimeout.LIMIT).ignoreExceptions().until(() -> {
            try (LockHandle lock = locks.acquire(JOB)) {
                return lock.isValid()
                        && server.command("EXISTS", "distlock:{job:a}").equals("1");
            }
        });
    }

    private static void assertLocked(ApplicationContextRunner application) {
        application.run(context -> {
            try (LockHandle lock = context.getBean(LockManager.class).acquire(JOB)) {
                assertThat(lock.isValid()).isTrue();
                assertThat(redis.command("EXISTS", "distlock:{job:a}")).isEqualTo("1");
            }
        });
    }

    private static LettuceConnectionFactory elsewhere() {
        return new LettuceConnectionFactory("localhost", 1);
    }
}
