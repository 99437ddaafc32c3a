package io.distlock.lock.autoconfigure.redis;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.ConfigProblem;
import io.distlock.lock.autoconfigure.DistlockProperties;
import io.distlock.lock.autoconfigure.LockStoreFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes stores on the Redis servers that the application is connected to. */
final class RedisLockStoreFactory implements LockStoreFactory {

    private static final Logger log = LoggerFactory.getLogger(RedisLockStoreFactory.class);

    private final DistlockProperties properties;
    private final RedisServerLookup servers;
    private final Problems problems;

    RedisLockStoreFactory(DistlockProperties properties, RedisServerLookup servers, Problems problems) {
        this.properties = properties;
        this.servers = servers;
        this.problems = problems;
    }

    @Override
    public String type() {
        return "redis";
    }

    @Override
    public boolean isConfigured() {
        return servers.exist();
    }

    @Override
    public void validate() {
        RedisUris.of(servers.find());
        servers.ignoredAddressProperty()
                .ifPresent(property -> problems.reportAtStartup(ConfigProblem.OLD_REDIS_PROPERTY, property));
    }

    @Override
    public String place() {
        return "Redis at " + LettuceLockStores.addresses(RedisUris.of(servers.find()));
    }

    @Override
    public Created create() {
        RedisServers found = servers.find();
        // A store that only a request names was not validated, and its first lock follows at once.
        servers.ignoredAddressProperty()
                .ifPresent(property -> problems.report(ConfigProblem.OLD_REDIS_PROPERTY, property));
        if (servers.isDefaultAddress()) {
            log.info(
                    "No address of Redis is set, so locks go to the default of Spring Boot. Set spring.data.redis.host; or, for"
                            + " locks without Redis, distlock.zookeeper.connect-string or another distlock.store");
        }
        return LettuceLockStores.create(found, servers.sslBundleOf(found), properties, problems);
    }
}
