package io.distlock.lock.autoconfigure.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.devservers.RedisNode;
import io.distlock.devservers.RedisReplication;
import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockStoreException;
import io.distlock.lock.OnBusy;
import io.distlock.lock.autoconfigure.DistlockAutoConfiguration;
import io.distlock.lock.autoconfigure.advice.DistlockAdviceAutoConfiguration;
import io.distlock.lock.autoconfigure.resilience.DistlockCircuitBreakerAutoConfiguration;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** An application without settings for replicas, while the master lists a replica that does not respond. */
class SilentReplicaIT {

    private final CircuitBreakerRegistry breakers = CircuitBreakerRegistry.ofDefaults();

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    AopAutoConfiguration.class,
                    DataRedisAutoConfiguration.class,
                    DistlockAutoConfiguration.class,
                    DistlockAdviceAutoConfiguration.class,
                    DistlockRedisAutoConfiguration.class,
                    DistlockCircuitBreakerAutoConfiguration.class))
            .withBean(CircuitBreakerRegistry.class, () -> breakers)
            .withBean(Jobs.class)
            .withPropertyValues("distlock.redis.command-timeout=30s");

    @Test
    void refusalIsNeitherSkippedNorCountedByTheBreaker() {
        try (RedisReplication redis = RedisReplication.start(1)) {
            RedisNode replica = redis.replicas().get(0);
            RedisReplication.awaitAcknowledgement(redis.master());
            replica.pause();

            runner.withPropertyValues("spring.data.redis.url=" + redis.master().uri())
                    .run(context -> {
                        Jobs jobs = context.getBean(Jobs.class);

                        assertThatThrownBy(jobs::once)
                                .isInstanceOf(LockStoreException.class)
                                .hasMessageContaining(replica.address());
                        assertThat(breakers.circuitBreaker("distlock-redis")
                                        .getMetrics()
                                        .getNumberOfBufferedCalls())
                                .isZero();

                        replica.resume();
                        assertThat(jobs.waiting()).isEqualTo("ran");
                        assertThat(breakers.circuitBreaker("distlock-redis")
                                        .getMetrics()
                                        .getNumberOfSuccessfulCalls())
                                .isOne();
                    });
        }
    }

    static class Jobs {

        @DistributedLock(name = "once", waitTime = "0s", onBusy = OnBusy.SKIP)
        public String once() {
            return "ran";
        }

        @DistributedLock(name = "waiting", waitTime = "1m")
        public String waiting() {
            return "ran";
        }
    }
}
