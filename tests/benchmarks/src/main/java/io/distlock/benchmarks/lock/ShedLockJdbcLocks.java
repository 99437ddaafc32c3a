package io.distlock.benchmarks.lock;

import com.zaxxer.hikari.HikariDataSource;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import org.springframework.jdbc.core.JdbcTemplate;

/** ShedLock's {@code JdbcTemplate} provider with database time. ShedLock does not wait, so this client polls. */
public record ShedLockJdbcLocks(HikariDataSource pool, LockProvider locks) implements LockClient {

    public static final String TABLE =
            """
            CREATE TABLE shedlock (
              name VARCHAR(64) PRIMARY KEY, lock_until TIMESTAMP(3), locked_at TIMESTAMP(3), locked_by VARCHAR(255))
            """;

    private static final int IMMEDIATE_ATTEMPTS = 3;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    public static ShedLockJdbcLocks on(HikariDataSource pool) {
        JdbcTemplateLockProvider.Configuration configuration = JdbcTemplateLockProvider.Configuration.builder()
                .withJdbcTemplate(new JdbcTemplate(pool))
                .usingDbTime()
                .build();
        return new ShedLockJdbcLocks(pool, new JdbcTemplateLockProvider(configuration));
    }

    @Override
    public void run(String key, Runnable section) throws InterruptedException {
        SimpleLock lock = acquire(key);
        try {
            section.run();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {
        pool.close();
    }

    private SimpleLock acquire(String key) throws InterruptedException {
        long start = System.nanoTime();
        for (int attempt = 1; System.nanoTime() - start < LockComparison.PATIENCE.toNanos(); attempt++) {
            Optional<SimpleLock> lock =
                    locks.lock(new LockConfiguration(Instant.now(), key, LockComparison.LEASE, Duration.ZERO));
            if (lock.isPresent()) {
                return lock.get();
            }
            // The column rounds the release time, so an uncontended key can appear held for under a millisecond.
            if (key.equals(SharedKey.NAME) && attempt >= IMMEDIATE_ATTEMPTS) {
                Thread.sleep(POLL_INTERVAL.toMillis());
            }
        }
        throw new IllegalStateException("ShedLock did not acquire " + key + " within " + LockComparison.PATIENCE);
    }
}
