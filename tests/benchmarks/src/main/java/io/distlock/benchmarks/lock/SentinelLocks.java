package io.distlock.benchmarks.lock;

import io.distlock.benchmarks.measure.Comparison;
import io.distlock.benchmarks.measure.Subject;
import io.distlock.devservers.RedisReplication;
import io.distlock.devservers.RedisSentinels;
import io.distlock.lock.engine.ReleaseMode;
import io.distlock.lock.redis.LockClients;
import io.distlock.lock.redis.RedisLockStore;
import io.distlock.lock.redis.RedisLockStoreOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.resource.ClientResources;
import org.redisson.config.Config;

/** Locks on a master with one replica behind sentinels. With their defaults, both distlock and Redisson wait for that replica. */
public final class SentinelLocks implements Subject {

    private static final String REDISSON = "Redisson";

    @Override
    public void compare(Comparison comparison) throws Exception {
        ClientResources resources = LockClients.resources();
        try (RedisSentinels redis = RedisSentinels.start(3)) {
            RedisReplication.awaitAcknowledgement(redis.keepMasterWritable());
            Contender[] contenders = {
                new Contender(Comparison.DISTLOCK, () -> distlock(resources, redis)),
                new Contender(REDISSON, () -> redisson(redis))
            };
            LockComparison locks = new LockComparison(comparison.withPeers(REDISSON), ", one replica");
            locks.ownKeys(16, contenders); // first, because it warms up the JIT compiler sooner
            locks.ownKeys(1, contenders);
        } finally {
            var unused = resources.shutdown();
        }
    }

    private static LockClient distlock(ClientResources resources, RedisSentinels redis) {
        RedisClient client = RedisClient.create(resources);
        client.setOptions(LockClients.options());
        RedisURI uri = RedisURI.create(
                "redis-sentinel://" + redis.addresses() + "/?sentinelMasterId=" + RedisSentinels.MASTER_NAME);
        return new DistlockClient(
                RedisLockStore.create(client, uri, RedisLockStoreOptions.defaults()), ReleaseMode.SYNC, client);
    }

    private static LockClient redisson(RedisSentinels redis) {
        Config config = new Config();
        config.useSentinelServers()
                .setMasterName(RedisSentinels.MASTER_NAME)
                .addSentinelAddress(redis.sentinels().stream()
                        .map(sentinel -> "redis://" + sentinel.address())
                        .toArray(String[]::new));
        return new RedissonLocks(config);
    }
}
