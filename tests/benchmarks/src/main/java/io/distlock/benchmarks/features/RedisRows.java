package io.distlock.benchmarks.features;

import io.distlock.benchmarks.application.Applications;
import io.distlock.benchmarks.lock.LockClient;
import io.distlock.devservers.RedisNode;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import io.distlock.lock.concurrent.ThreadLocks;
import io.distlock.lock.semaphore.DistributedSemaphore;
import io.distlock.lock.semaphore.Permit;
import io.lettuce.core.RedisClient;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.sync.RedisCommands;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.OptionalDouble;
import java.util.concurrent.TimeUnit;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.provider.redis.spring.RedisLockProvider;
import org.redisson.api.RLock;
import org.redisson.api.RPermitExpirableSemaphore;
import org.redisson.api.RedissonClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.integration.redis.util.RedisLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;

/** Each kind of lock on Redis, and the adapters. */
final class RedisRows {

    private static final String REDISSON = "Redisson";
    private static final Duration LEASE = Duration.ofSeconds(30);
    private static final String COMPARE_AND_INCREMENT =
            "if (redis.call('GET', KEYS[1]) or '0') ~= ARGV[1] then return 0 end return redis.call('INCR', KEYS[1])";

    private final Resources resources;
    private final ConfigurableApplicationContext application;
    private final Locked locked;
    private final LockManager locks;
    private final RedisConnectionFactory connections;
    private final RedissonClient redisson;
    private final RedisCommands<String, String> commands;

    RedisRows(Resources resources) {
        RedisNode redis = resources.add(RedisNode.start());
        this.resources = resources;
        this.application = resources.run(
                Applications.withRedisLocks(redis.host(), redis.port()).sources(Locked.class));
        this.locked = application.getBean(Locked.class);
        this.locks = application.getBean(LockManager.class);
        this.connections = application.getBean(RedisConnectionFactory.class);
        this.redisson = resources.redisson(redis);
        this.commands = resources.add(RedisClient.create(redis.uri())).connect().sync();
    }

    static List<Row<RedisRows>> rows() {
        var exclusive = new LockRows<RedisRows>(
                "Exclusive lock on Redis", REDISSON, RedisRows::redissonLock, group -> group.locked::exclusive);
        var inCode = new LockRows<>("`LockManager.run`", REDISSON, RedisRows::redissonLock, RedisRows::inCode);
        var threadLock = new LockRows<>("`ThreadLocks`", REDISSON, RedisRows::redissonLock, RedisRows::threadLock);
        var read = new LockRows<RedisRows>(
                "Read lock on Redis", REDISSON, RedisRows::redissonRead, group -> group.locked::read);
        var write = new LockRows<RedisRows>(
                "Write lock on Redis", REDISSON, RedisRows::redissonWrite, group -> group.locked::write);
        var optimistic = new LockRows<>(
                "Optimistic lock", "`GET` and a script", RedisRows::compareAndIncrement, RedisRows::optimistic);
        var shedLock = new LockRows<RedisRows>(
                "ShedLock provider",
                "ShedLock's own",
                group -> jobs(new RedisLockProvider(group.connections)),
                group -> jobs(group.application.getBean(LockProvider.class)));
        var registry = new LockRows<RedisRows>(
                "`LockRegistry`",
                "Spring Integration's own",
                RedisRows::springIntegration,
                group -> obtained(group.application.getBean(LockRegistry.class)));
        return List.of(
                exclusive.oneThread(),
                exclusive.ownKeys(),
                exclusive.oneKey(1),
                inCode.oneThread(),
                threadLock.oneThread(),
                several(2).oneThread(),
                several(50).oneThread(),
                read.oneThread().withTarget(1.2),
                read.oneKey(LockRows.THREADS),
                write.oneThread(),
                semaphore(3).oneThread().withTarget(1),
                semaphore(500).oneThread().withTarget(1),
                semaphore(3).oneKey(3),
                optimistic.oneThread().withTarget(0.65),
                new Row<>(
                        "Optimistic lock, %d threads on one key".formatted(LockRows.THREADS),
                        optimistic.peer(),
                        OptionalDouble.of(1),
                        group -> Calls.onOneKey(LockRows.THREADS, LockRows.THREADS, group.compareAndIncrement()),
                        group -> Calls.onOneKey(LockRows.THREADS, 1, group.optimistic())),
                shedLock.oneThread().withTarget(0.9),
                shedLock.ownKeys().withTarget(1),
                registry.oneThread(),
                registry.oneKey(1));
    }

    private static LockRows<RedisRows> several(int count) {
        List<String> keys = Locked.keys(count);
        return new LockRows<>(
                "Lock with %d keys on Redis".formatted(count),
                REDISSON,
                group -> (key, section) -> Locked.holding(
                        group.redisson.getMultiLock(
                                keys.stream().map(group.redisson::getLock).toArray(RLock[]::new)),
                        section),
                group -> (key, section) -> group.locked.several(keys, section));
    }

    private static LockRows<RedisRows> semaphore(int permits) {
        return new LockRows<>(
                "Semaphore with %d permits".formatted(permits),
                REDISSON,
                group -> group.redissonSemaphore(permits),
                group -> group.distlockSemaphore(permits));
    }

    private static LockClient jobs(LockProvider provider) {
        return (key, section) -> {
            SimpleLock lock = provider.lock(new LockConfiguration(Instant.now(), key, LEASE, Duration.ZERO))
                    .orElseThrow();
            section.run();
            lock.unlock();
        };
    }

    private static LockClient obtained(LockRegistry<?> registry) {
        return (key, section) -> Locked.holding(registry.obtain(key), section);
    }

    private LockClient springIntegration() {
        RedisLockRegistry registry = new RedisLockRegistry(connections, "integration");
        resources.<AutoCloseable>add(registry::destroy);
        return obtained(registry);
    }

    private LockClient redissonLock() {
        return (key, section) -> Locked.holding(redisson.getLock(key), section);
    }

    private LockClient redissonRead() {
        return (key, section) ->
                Locked.holding(redisson.getReadWriteLock("price:" + key).readLock(), section);
    }

    private LockClient redissonWrite() {
        return (key, section) ->
                Locked.holding(redisson.getReadWriteLock("price:" + key).writeLock(), section);
    }

    private LockClient inCode() {
        return (key, section) -> locks.run(LockRequest.of("code", key), section::run);
    }

    private LockClient threadLock() {
        ThreadLocks threadLocks = application.getBean(ThreadLocks.class);
        return (key, section) -> Locked.holding(threadLocks.get(LockRequest.of("thread", key)), section);
    }

    private LockClient redissonSemaphore(int permits) {
        RPermitExpirableSemaphore semaphore = redisson.getPermitExpirableSemaphore("permits:" + permits);
        semaphore.trySetPermits(permits);
        return (key, section) -> {
            String permit = semaphore.acquire(LEASE.toSeconds(), TimeUnit.SECONDS);
            section.run();
            semaphore.release(permit);
        };
    }

    private LockClient distlockSemaphore(int permits) {
        DistributedSemaphore semaphore =
                DistributedSemaphore.create(locks, LockRequest.of("permits", permits), permits);
        return (key, section) -> {
            try (Permit permit = semaphore.acquire()) {
                section.run();
            }
        };
    }

    private LockClient optimistic() {
        return (key, section) -> Locked.untilCommitted(() -> locked.optimistic(key, section));
    }

    /** Retries at once. The section follows the increment, so it runs once for each success, but not exclusively. */
    private LockClient compareAndIncrement() {
        String script = commands.scriptLoad(COMPARE_AND_INCREMENT);
        return (key, section) -> {
            String[] keys = {"version:" + key};
            long next;
            do {
                String version = Objects.requireNonNullElse(commands.get(keys[0]), "0");
                next = commands.<Long>evalsha(script, ScriptOutputType.INTEGER, keys, version);
            } while (next == 0);
            section.run();
        };
    }
}
