package io.distlock.lock.autoconfigure.redis;

import io.distlock.diagnostics.Problems;
import io.distlock.lock.autoconfigure.DistlockProperties;
import io.distlock.lock.autoconfigure.LockStoreFactory.Created;
import io.distlock.lock.redis.LockClients;
import io.distlock.lock.redis.RedisLockStore;
import io.distlock.lock.redis.RedisLockStoreOptions;
import io.distlock.lock.redis.ReplicaPolicy;
import io.distlock.lock.spi.LockStore;
import io.distlock.spring.LibraryInternals;
import io.distlock.spring.ReloadingSslBundle;
import io.lettuce.core.AbstractRedisClient;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.resource.ClientResources;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.logging.LogFactory;
import org.springframework.data.redis.connection.RedisClusterConfiguration;

/**
 * Makes stores with a client of their own beside the one of the application: same servers, credentials and TLS, but
 * event loops, connections and options that fit locks. Opens no connection.
 */
final class LettuceLockStores {

    /** For each server that is asked. */
    private static final Duration CONNECT_MAX = Duration.ofSeconds(5);

    private static final Duration SHUTDOWN_MAX = Duration.ofSeconds(2);

    private LettuceLockStores() {}

    /** @param bundle the source of the servers' certificates, if it is known */
    static Created create(
            RedisServers servers,
            Optional<ReloadingSslBundle> bundle,
            DistlockProperties properties,
            Problems problems) {
        LibraryInternals.of("Lettuce and Netty")
                .calledBy("io.distlock.lock.redis.ScriptQueue")
                .calledBy("io.distlock.lock.redis.ClusterConnections")
                .calledBy("io.distlock.lock.redis.MovedNameCheck")
                .checkOrWarn(LogFactory.getLog(LettuceLockStores.class), "Lock requests can fail with a LinkageError.");
        List<RedisURI> uris = RedisUris.of(servers);
        uris.forEach(LettuceLockStores::connectSoon);
        ClientResources resources = servers.client()
                .getClientResources()
                .map(LockClients::resources)
                .orElseGet(LockClients::resources);
        ClientOptions given = servers.client().getClientOptions().orElseGet(ClientOptions::create);
        if (bundle.isPresent()) {
            given = given.mutate()
                    .sslOptions(new RenewedSslOptions(given.getSslOptions(), bundle.get()))
                    .build();
        }
        if (servers.configuration() instanceof RedisClusterConfiguration) {
            RedisClusterClient client = RedisClusterClient.create(resources, uris);
            client.setOptions(LockClients.clusterOptions(given));
            return new Created(
                    stores(properties, problems, options -> RedisLockStore.create(client, options)),
                    () -> shutdown(client, resources));
        }
        RedisURI uri = uris.get(0);
        uri.getSentinels().forEach(LettuceLockStores::connectSoon);
        RedisClient client = RedisClient.create(resources, uri);
        client.setOptions(LockClients.options(given));
        return new Created(
                stores(properties, problems, options -> RedisLockStore.create(client, uri, options)),
                () -> shutdown(client, resources));
    }

    static String addresses(List<RedisURI> uris) {
        return uris.stream().map(LettuceLockStores::address).collect(Collectors.joining(", "));
    }

    static String address(RedisURI uri) {
        if (!uri.getSentinels().isEmpty()) {
            return "%s of sentinels %s".formatted(uri.getSentinelMasterId(), addresses(uri.getSentinels()));
        }
        return uri.getSocket() == null ? uri.getHost() + ":" + uri.getPort() : uri.getSocket();
    }

    /** One silent server among several must not hold up the first lock for the time-out of the application's commands. */
    private static void connectSoon(RedisURI uri) {
        uri.setTimeout(CONNECT_MAX);
    }

    /** One store, or one for each number of replicas that locks wait for. */
    private static LockStore stores(
            DistlockProperties properties, Problems problems, Function<RedisLockStoreOptions, RedisLockStore> create) {
        String ofMost = properties.redis().waitForReplicas();
        Map<String, RedisLockStore> byReplicas = Stream.concat(
                        Stream.of(ofMost), properties.locks().keySet().stream().map(properties::waitForReplicas))
                .distinct()
                .collect(Collectors.toUnmodifiableMap(
                        replicas -> replicas, replicas -> create.apply(options(properties, replicas))));
        byReplicas.values().forEach(store -> store.reportTo(problems));
        Function<String, RedisLockStore> byLockName =
                lockName -> Objects.requireNonNull(byReplicas.get(properties.waitForReplicas(lockName)));
        RedisLockStore first = Objects.requireNonNull(byReplicas.get(ofMost));
        return byReplicas.size() == 1 ? first : new StoresByReplicas(first, byReplicas.values(), byLockName);
    }

    private static RedisLockStoreOptions options(DistlockProperties properties, String waitForReplicas) {
        DistlockProperties.Redis redis = properties.redis();
        ReplicaPolicy replicas =
                switch (waitForReplicas) {
                    case "connected" -> ReplicaPolicy.connected(redis.replicaTimeout());
                    case "none" -> ReplicaPolicy.none();
                    case "majority" -> ReplicaPolicy.majority(redis.replicaTimeout());
                    default -> ReplicaPolicy.atLeast(Integer.parseInt(waitForReplicas), redis.replicaTimeout());
                };
        return new RedisLockStoreOptions(
                properties.keyPrefix(), redis.commandTimeout(), redis.tokenMargin(), replicas, redis.batching());
    }

    private static void shutdown(AbstractRedisClient client, ClientResources resources) {
        client.shutdown(Duration.ZERO, SHUTDOWN_MAX);
        resources.shutdown(0, SHUTDOWN_MAX.toMillis(), TimeUnit.MILLISECONDS);
    }
}
