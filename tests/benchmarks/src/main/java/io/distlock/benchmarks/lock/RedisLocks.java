package io.distlock.benchmarks.lock;

import io.distlock.benchmarks.measure.Comparison;
import io.distlock.benchmarks.measure.Route;
import io.distlock.benchmarks.measure.Subject;
import io.distlock.devservers.RedisNode;
import io.distlock.lock.engine.ReleaseMode;
import io.distlock.lock.redis.LockClients;
import io.distlock.lock.redis.RedisLockStore;
import io.distlock.lock.redis.RedisLockStoreOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.DefaultClientResources;
import java.time.Duration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.integration.redis.util.RedisLockRegistry.RedisLockType;

/**
 * Locks on one Redis.
 *
 * @param latency added to each round trip
 */
public record RedisLocks(LockSelection selection, Duration latency) implements Subject {

    private static final String HOST = "127.0.0.1";
    private static final String SAFE_SHEDLOCK = "ShedLock, `safeUpdate`";
    private static final String REDISSON = "Redisson";
    private static final String LOCK4J = "Lock4j";

    @Override
    public void compare(Comparison comparison) throws Exception {
        ClientResources resources = DefaultClientResources.create();
        ClientResources forLocks = LockClients.resources();
        try (RedisNode server = RedisNode.start();
                Route route = Route.to(server.port(), latency);
                RedisClient client = RedisClient.create(resources, uri(route))) {
            Contender bareLock = new Contender(LockComparison.BARE, () -> new BareRedisLock(client));
            Contender bareQueue = new Contender(LockComparison.BARE, () -> new BareRedisQueue(client));
            Contender sync = new Contender(
                    Comparison.DISTLOCK, () -> distlock(forLocks, route, ReleaseMode.SYNC, Duration.ZERO));
            Contender async = new Contender(
                    "distlock, `release-mode=async`",
                    () -> distlock(forLocks, route, ReleaseMode.ASYNC, Duration.ZERO));
            Contender kept = new Contender(
                    "distlock, `keep-idle=10s`",
                    () -> distlock(forLocks, route, ReleaseMode.SYNC, Duration.ofSeconds(10)));
            Contender redisson = new Contender(REDISSON, () -> new RedissonLocks(uri(route)));
            Contender shedLock =
                    new Contender(LockComparison.SHEDLOCK, () -> ShedLockLocks.on(spring(resources, route)));
            Contender safeShedLock =
                    new Contender(SAFE_SHEDLOCK, () -> ShedLockLocks.withSafeUpdate(spring(resources, route)));
            Contender spinning = new Contender(
                    LockComparison.SPRING_INTEGRATION,
                    () -> SpringIntegrationLocks.on(spring(resources, route), RedisLockType.SPIN_LOCK));
            Contender listening = new Contender(
                    "Spring Integration, `PUB_SUB_LOCK`",
                    () -> SpringIntegrationLocks.on(spring(resources, route), RedisLockType.PUB_SUB_LOCK));
            Contender lock4j = new Contender(LOCK4J, () -> Lock4jLocks.on(spring(resources, route)));

            Comparison withPeers = comparison.withPeers(
                    LockComparison.SHEDLOCK, SAFE_SHEDLOCK, REDISSON, LockComparison.SPRING_INTEGRATION, LOCK4J);
            LockComparison locks = new LockComparison(withPeers, "", selection);
            Contender[] alone = {
                bareLock, sync, async, kept, redisson, shedLock, safeShedLock, spinning, listening, lock4j
            };
            locks.ownKeys(16, alone); // first, because it warms up the JIT compiler sooner
            locks.ownKeys(1, alone);
            locks.ownKeys(64, bareLock, sync, shedLock, safeShedLock);
            try (Route distant = Route.to(server.port(), latency.plusMillis(1))) {
                new LockComparison(withPeers, ", +1 ms", selection)
                        .ownKeys(
                                16,
                                new Contender(
                                        Comparison.DISTLOCK,
                                        () -> distlock(forLocks, distant, ReleaseMode.SYNC, Duration.ZERO)),
                                new Contender(
                                        LockComparison.SHEDLOCK, () -> ShedLockLocks.on(spring(resources, distant))));
            }
            compareMethods(new LockComparison(withPeers, ", annotated method", selection), resources, route);
            Contender[] queueing = {bareQueue, sync, redisson, spinning, listening, lock4j};
            locks.oneKey(4, 4, queueing);
            // the others leave waiters unserved for seconds
            Contender[] fair = {bareQueue, sync, redisson, listening};
            locks.handOver(1, fair);
            locks.handOver(10, fair);
            locks.handOver(100, fair);
        } finally {
            forLocks.shutdown();
            resources.shutdown();
        }
    }

    private static void compareMethods(LockComparison methods, ClientResources resources, Route route)
            throws Exception {
        Contender[] annotated = {
            new Contender(Comparison.DISTLOCK, () -> AnnotatedLocks.distlock(HOST, route.port())),
            new Contender(REDISSON, () -> AnnotatedLocks.aspectAround(new RedissonLocks(uri(route)))),
            new Contender(LOCK4J, () -> AnnotatedLocks.lock4j(spring(resources, route)))
        };
        methods.ownKeys(16, annotated);
        methods.ownKeys(1, annotated);
    }

    private static LockClient distlock(ClientResources resources, Route route, ReleaseMode release, Duration keepIdle) {
        RedisClient client = RedisClient.create(resources);
        client.setOptions(LockClients.options());
        RedisURI uri = RedisURI.create(uri(route));
        return new DistlockClient(
                RedisLockStore.create(client, uri, RedisLockStoreOptions.defaults()), release, keepIdle, client);
    }

    private static String uri(Route route) {
        return "redis://" + HOST + ":" + route.port();
    }

    private static LettuceConnectionFactory spring(ClientResources resources, Route route) {
        LettuceConnectionFactory connections = new LettuceConnectionFactory(
                new RedisStandaloneConfiguration(HOST, route.port()),
                LettuceClientConfiguration.builder().clientResources(resources).build());
        connections.afterPropertiesSet();
        connections.start();
        return connections;
    }
}
