package io.distlock.neighbours;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.Certificates;
import io.distlock.devservers.RedisNode;
import io.distlock.devservers.RedisOptions;
import io.distlock.devservers.RedisSentinels;
import io.distlock.devservers.RedisServer;
import io.distlock.devservers.RedisTls;
import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.lettuce.core.AclSetuserArgs;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.nio.file.Path;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.ContextConsumer;
import org.springframework.context.annotation.Configuration;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Redisson's own starter beside ours: the application keeps its client, and locks are on the same server. */
class RedissonIT {

    private static RedisServer redis;

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withUserConfiguration(Application.class)
            .withPropertyValues(
                    "distlock.wait-time=1m",
                    "distlock.txn.enabled=false",
                    "spring.flyway.enabled=false",
                    "spring.liquibase.enabled=false");

    @BeforeAll
    static void start() {
        redis = RedisServer.start(RedisOptions.defaults().withPassword("secret"));
    }

    @AfterAll
    static void stop() {
        redis.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void sentinelsMayShareThePasswordOfTheMaster(boolean shared) {
        try (RedisSentinels group =
                RedisSentinels.start(1, RedisOptions.defaults().withPassword("secret"))) {
            RedisNode sentinel = group.sentinels().get(0);
            RedisURI uri = RedisURI.Builder.redis(sentinel.host(), sentinel.port())
                    .withAuthentication("default", "secret")
                    .build();
            try (RedisClient admin = RedisClient.create(uri)) {
                admin.connect()
                        .sync()
                        .aclSetuser(
                                "default",
                                shared ? new AclSetuserArgs().addPassword("secret") : new AclSetuserArgs().nopass());
            }
            runner.withPropertyValues(
                            """
                            spring.redis.redisson.config={"password": "secret", "sentinelServersConfig": {"masterName": "%s", \
                            "sentinelAddresses": ["redis://%s"], "checkSentinelsList": false, "readMode": "MASTER"}}"""
                                    .formatted(RedisSentinels.MASTER_NAME, sentinel.address()))
                    .run(locksAreInDatabase(0));
        }
    }

    @Test
    void locksFollowAPlannedFailover() {
        try (RedisSentinels group = RedisSentinels.start(1)) {
            RedisNode former = group.keepMasterWritable();
            runner.withPropertyValues(
                            """
                            spring.redis.redisson.config={"sentinelServersConfig": {"masterName": "%s", \
                            "sentinelAddresses": ["redis://%s"], "checkSentinelsList": false, "readMode": "MASTER"}}"""
                                    .formatted(RedisSentinels.MASTER_NAME, group.addresses()))
                    .run(context -> {
                        LockManager locks = context.getBean(LockManager.class);
                        awaitLockOn(former, locks);

                        RedisNode next = group.failOver(group.sentinels().get(0));

                        awaitLockOn(next, locks);
                    });
        }
    }

    private static void awaitLockOn(RedisNode server, LockManager locks) {
        await().atMost(TestTimeout.LIMIT).ignoreExceptions().until(() -> {
            try (LockHandle lock = locks.acquire(LockRequest.of("job", "moved"))) {
                return lock.isValid()
                        && server.command("EXISTS", "distlock:{job:moved}").equals("1");
            }
        });
    }

    @Test
    void writeUnderALockOfRedissonIsRejectedUnlessTheLockEnclosesTheCommit() {
        runner.withPropertyValues(
                        "spring.data.redis.host=" + redis.host(),
                        "spring.data.redis.port=" + redis.port(),
                        "spring.data.redis.password=secret",
                        "spring.application.name=order",
                        "distlock.txn.enabled=true",
                        "distlock.txn.services=order, stock",
                        "distlock.txn.http.enabled=false",
                        "distlock.txn.log.type=memory",
                        "distlock.txn.log.memory.allowed=true")
                .withBean(DataSource.class, () -> new DriverManagerDataSource("jdbc:h2:mem:redisson;DB_CLOSE_DELAY=-1"))
                .run(context -> {
                    TransactionCoordinator coordinator = context.getBean(TransactionCoordinator.class);
                    TransactionOptions order = TransactionOptions.of("order").withTimeout(TestTimeout.LIMIT);
                    RLock lock = context.getBean(RedissonClient.class).getLock("stock");
                    JdbcTemplate jdbc = new JdbcTemplate(context.getBean(DataSource.class));
                    jdbc.execute("CREATE TABLE sale (name VARCHAR(20))");

                    assertThatThrownBy(() -> coordinator.run(
                                    order, () -> under(lock, () -> jdbc.update("INSERT INTO sale VALUES ('inside')"))))
                            .hasStackTraceContaining(TransactionProblem.OTHER_LOCK_LIBRARY.tag());
                    under(
                            lock,
                            () -> coordinator.run(order, () -> jdbc.update("INSERT INTO sale VALUES ('enclosed')")));

                    assertThat(jdbc.queryForList("SELECT name FROM sale", String.class))
                            .containsExactly("enclosed");
                    assertThat(lock.isLocked()).isFalse();
                });
    }

    private static void under(RLock lock, Runnable work) {
        lock.lock();
        try {
            work.run();
        } finally {
            lock.unlock();
        }
    }

    @Test
    void settingsOfSpringBoot() {
        runner.withPropertyValues(
                        "spring.data.redis.host=" + redis.host(),
                        "spring.data.redis.port=" + redis.port(),
                        "spring.data.redis.password=secret",
                        "spring.data.redis.database=2")
                .run(locksAreInDatabase(2));
    }

    @Test
    void settingsOfRedisson() {
        runner.withPropertyValues(
                        """
                        spring.redis.redisson.config=\
                        {"password": "secret", "singleServerConfig": {"address": "redis://%s", "database": 3}}"""
                                .formatted(redis.address()))
                .run(locksAreInDatabase(3));
    }

    @Test
    void certificatesOfABundle(@TempDir Path directory) {
        RedisTls tls = RedisTls.create(directory);
        try (RedisNode secure = RedisNode.start(tls.on(RedisOptions.defaults()))) {
            runner.withPropertyValues(
                            "spring.data.redis.host=" + secure.host(),
                            "spring.data.redis.port=" + tls.port(),
                            "spring.data.redis.ssl.bundle=redis",
                            "spring.ssl.bundle.jks.redis.truststore.type=PKCS12",
                            "spring.ssl.bundle.jks.redis.truststore.location=file:" + tls.trustStore(),
                            "spring.ssl.bundle.jks.redis.truststore.password=" + Certificates.PASSWORD)
                    .run(locksAreInDatabase(0));
        }
    }

    private static ContextConsumer<AssertableApplicationContext> locksAreInDatabase(int database) {
        return context -> {
            assertThat(context.getBean(RedisConnectionFactory.class).getClass().getName())
                    .startsWith("org.redisson.");
            try (LockHandle lock = context.getBean(LockManager.class).acquire(LockRequest.of("job", database))) {
                assertThat(lock.isValid()).isTrue();
                assertThat(context.getBean(RedissonClient.class).getKeys().getKeys())
                        .anyMatch(key -> key.startsWith("distlock:"));
            }
        };
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}
}
