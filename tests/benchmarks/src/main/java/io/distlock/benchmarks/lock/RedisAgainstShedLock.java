package io.distlock.benchmarks.lock;

import io.distlock.benchmarks.measure.Comparison;
import io.distlock.benchmarks.measure.Route;
import io.distlock.benchmarks.measure.Subject;
import io.distlock.devservers.RedisNode;
import io.distlock.lock.engine.ReleaseMode;
import io.distlock.lock.redis.LockClients;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.DefaultClientResources;
import java.time.Duration;

/** Uncontended Redis locks relative to ShedLock: 1, 16 and 64 threads on loopback, and 16 threads with 1 ms of round-trip time. */
public final class RedisAgainstShedLock implements Subject {

    @Override
    public void compare(Comparison comparison) throws Exception {
        ClientResources resources = DefaultClientResources.create();
        ClientResources forLocks = LockClients.resources();
        try (RedisNode server = RedisNode.start();
                Route loopback = Route.to(server.port(), Duration.ZERO);
                Route distant = Route.to(server.port(), Duration.ofMillis(1))) {
            LockComparison near = new LockComparison(comparison, "");
            // many threads first: they warm up the JIT compiler soonest
            near.ownKeys(64, contenders(resources, forLocks, loopback));
            near.ownKeys(16, contenders(resources, forLocks, loopback));
            near.ownKeys(1, contenders(resources, forLocks, loopback));
            new LockComparison(comparison, ", +1 ms").ownKeys(16, contenders(resources, forLocks, distant));
        } finally {
            var unusedForLocks = forLocks.shutdown();
            var unused = resources.shutdown();
        }
    }

    private static Contender[] contenders(ClientResources resources, ClientResources forLocks, Route route) {
        return new Contender[] {
            new Contender(LockComparison.SHEDLOCK, () -> ShedLockLocks.on(RedisLocks.spring(resources, route))),
            new Contender(
                    Comparison.DISTLOCK, () -> RedisLocks.distlock(forLocks, route, ReleaseMode.SYNC, Duration.ZERO))
        };
    }
}
