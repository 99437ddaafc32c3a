package io.distlock.lock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.devservers.RedisServer;
import io.distlock.devservers.ZooKeeperServer;
import io.distlock.lock.LockContext;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockListener;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockNotAcquiredException;
import io.distlock.lock.LockRequest;
import io.distlock.lock.ReleaseOutcome;
import io.distlock.lock.autoconfigure.advice.DistlockAdviceAutoConfiguration;
import io.distlock.lock.autoconfigure.redis.DistlockRedisAutoConfiguration;
import io.distlock.lock.autoconfigure.zookeeper.DistlockZooKeeperAutoConfiguration;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

/** Work that outlives its application context, as a job does that is longer than the time for its end. */
class StoppedApplicationIT {

    private static final LockRequest JOB = LockRequest.of("job", "nightly")
            .withLeaseTime(Duration.ofSeconds(6))
            .withWaitTime(Duration.ZERO);
    private static final Duration LONG = Duration.ofSeconds(60);

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    DataRedisAutoConfiguration.class,
                    DistlockAutoConfiguration.class,
                    DistlockRedisAutoConfiguration.class,
                    DistlockZooKeeperAutoConfiguration.class))
            // for the one try of a new connection on a machine that is busy
            .withPropertyValues("distlock.redis.command-timeout=30s", "distlock.zookeeper.command-timeout=30s");

    @Test
    void keepsItsLockOnRedis() {
        try (RedisServer redis = RedisServer.start()) {
            keepsItsLock(runner.withPropertyValues("distlock.store=redis", "spring.data.redis.url=" + redis.uri()));

            Awaitility.await()
                    .atMost(LONG)
                    .until(() -> redis.command("CLIENT", "LIST")
                                    .lines()
                                    .filter(line -> line.contains("id="))
                                    .count()
                            == 1);
        }
    }

    @Test
    void keepsItsLockOnZooKeeper() {
        try (ZooKeeperServer zooKeeper = ZooKeeperServer.start()) {
            keepsItsLock(runner.withPropertyValues("distlock.zookeeper.connect-string=" + zooKeeper.connectString()));
        }
    }

    @Test
    void taskAwaitedAtShutdownLocksOnRedis() {
        try (RedisServer redis = RedisServer.start()) {
            locksAtShutdown(application ->
                    application.withPropertyValues("distlock.store=redis", "spring.data.redis.url=" + redis.uri()));
        }
    }

    @Test
    void taskAwaitedAtShutdownLocksWithTheApplicationsCurator() {
        try (ZooKeeperServer zooKeeper = ZooKeeperServer.start()) {
            locksAtShutdown(application -> application
                    .withPropertyValues("distlock.store=zookeeper")
                    .withBean(
                            CuratorFramework.class,
                            () -> CuratorFrameworkFactory.newClient(zooKeeper.connectString(), new RetryOneTime(100)),
                            definition -> {
                                definition.setInitMethodName("start");
                                definition.setDestroyMethodName("close");
                            }));
        }
    }

    private void locksAtShutdown(UnaryOperator<ApplicationContextRunner> withStore) {
        ThreadPoolTaskExecutor executor = LateShutdownTests.executorAwaitingTermination();
        LateShutdownTests.assertLocksAtShutdown(
                runner.withConfiguration(AutoConfigurations.of(DistlockAdviceAutoConfiguration.class))
                        .withPropertyValues("distlock.wait-time=1m")
                        .withBean(ThreadPoolTaskExecutor.class, () -> executor)
                        .with(withStore),
                executor,
                () -> executor.getThreadPoolExecutor().isShutdown());
    }

    private static void keepsItsLock(ApplicationContextRunner application) {
        AtomicInteger renewals = new AtomicInteger();
        LockListener counting = new LockListener() {
            @Override
            public void onRenewed(LockKey key) {
                renewals.incrementAndGet();
            }
        };
        application.withBean(LockListener.class, () -> counting).run(old -> {
            LockManager locks = old.getBean(LockManager.class);
            LockHandle held = locks.acquire(JOB);

            old.close();
            int before = renewals.get();
            Awaitility.await().atMost(LONG).until(() -> renewals.get() >= before + 2);

            assertThat(held.isValid()).isTrue();
            assertThatThrownBy(() -> locks.acquire(LockRequest.of("other")))
                    .isInstanceOf(LockNotAcquiredException.class);
            try (LockContext.Scope scope = held.bind()) {
                assertThat(locks.acquire(JOB).fencingToken()).isEqualTo(held.fencingToken());
            }
            application.run(next -> {
                LockManager others = next.getBean(LockManager.class);
                assertThat(others.tryAcquire(JOB)).isEmpty();
                assertThat(held.release()).isEqualTo(ReleaseOutcome.RELEASED);
                assertThat(others.acquire(JOB.withWaitTime(LONG)).release()).isEqualTo(ReleaseOutcome.RELEASED);
            });
        });
    }
}
