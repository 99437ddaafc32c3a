package io.distlock.benchmarks.lock;

import java.time.Duration;
import java.time.Instant;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.provider.redis.spring.RedisLockProvider;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/** ShedLock, which does not wait: for keys that nobody else wants. */
record ShedLockLocks(LettuceConnectionFactory connections, LockProvider locks) implements LockClient {

    static ShedLockLocks on(LettuceConnectionFactory connections) {
        return new ShedLockLocks(connections, new RedisLockProvider(connections));
    }

    /** Checks the owner before it releases a lock. */
    static ShedLockLocks withSafeUpdate(LettuceConnectionFactory connections) {
        return new ShedLockLocks(
                connections,
                new RedisLockProvider.Builder(connections).safeUpdate(true).build());
    }

    @Override
    public void run(String key, Runnable section) {
        SimpleLock lock = locks.lock(
                        new LockConfiguration(Instant.now(), "shedlock-" + key, LockComparison.LEASE, Duration.ZERO))
                .orElseThrow();
        section.run();
        lock.unlock();
    }

    @Override
    public void close() {
        connections.destroy();
    }
}
